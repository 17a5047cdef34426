package dev.cairn.backup.storage;

import dev.cairn.base.env.Env;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/// Opens the [ExternalStorage] that a [StorageConfig] describes.
public final class Storages {
  private Storages() {}

  /// Throws [StorageException] if the URL or the key file is invalid. It does not access the
  /// storage itself.
  public static ExternalStorage open(StorageConfig config, Env env) {
    return open(config, env, OutageWait.forCommand(env));
  }

  /// The same, for a store.
  public static ExternalStorage open(StorageConfig config, Env env, OutageWait wait) {
    var cipher =
        config.keyFile().isEmpty() ? null : BackupCipher.load(path(config.keyFile()), env.disk());
    return new EncryptionLayer(backend(config, env, wait), cipher);
  }

  /// Opens a storage that another program has written: the key file is not used, and an S3 prefix
  /// may have any characters.
  public static StreamingStorage openForeign(StorageConfig config, Env env) {
    var wait = OutageWait.forCommand(env);
    return config.url().startsWith(S3Url.SCHEME)
        ? new S3Storage(S3Url.parseWithAnyPrefix(config.url()), S3Limits.DEFAULT, wait, env)
        : backend(config, env, wait);
  }

  /// Throws [StorageException] if `config` names a directory that does not exist, which a listing
  /// would show as empty.
  public static void requireDirectoryExists(StorageConfig config, Env env) {
    if (config.isLocal() && !env.disk().exists(path(config.localPath()))) {
      throw new StorageException(
          "the directory " + config.localPath() + " does not exist, or is not accessible");
    }
  }

  /// One spelling of `config` that means the same in every process. Throws [StorageException] if
  /// the URL is invalid or a relative path. It accesses neither the storage nor the key file.
  public static StorageConfig canonical(StorageConfig config) {
    var url = config.url();
    if (url.startsWith(S3Url.SCHEME)) {
      var query = url.contains("?") ? url.substring(url.indexOf('?')) : "";
      return new StorageConfig(S3Url.parse(url).location() + query, config.keyFile());
    }
    if (!config.isLocal()) {
      throw unsupported(config);
    }
    if (!config.localPath().startsWith("/")) {
      throw new StorageException("a directory needs an absolute path, the same on all stores");
    }
    return new StorageConfig("local://" + path(config.localPath()), config.keyFile()).toAbsolute();
  }

  private static StreamingStorage backend(StorageConfig config, Env env, OutageWait wait) {
    if (config.url().startsWith(S3Url.SCHEME)) {
      return new S3Storage(S3Url.parse(config.url()), S3Limits.DEFAULT, wait, env);
    }
    if (config.isLocal() && !config.localPath().isEmpty()) {
      return new DirectoryStorage(path(config.localPath()), env.disk(), env.random());
    }
    throw unsupported(config);
  }

  private static StorageException unsupported(StorageConfig config) {
    return new StorageException(
        "unsupported storage '"
            + config.redactedUrl()
            + "': use a directory, local://DIRECTORY or s3://BUCKET/PREFIX");
  }

  private static Path path(String path) {
    try {
      return Path.of(path).toAbsolutePath();
    } catch (InvalidPathException e) {
      throw new StorageException("invalid path: " + e.getReason(), e);
    }
  }
}
