package dev.cairn.backup.br;

import dev.cairn.backup.storage.OutageWait;
import dev.cairn.backup.storage.S3Backends;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.Storages;
import dev.cairn.backup.storage.StreamingStorage;
import dev.cairn.base.env.Env;
import kvproto.backup.StorageBackend;

/// Opens the storage of a backup in BR's format. The methods throw [StorageException] if it is
/// invalid or not supported, and do not access it.
public final class BrStorages {
  private BrStorages() {}

  /// The storage that a request of BR names.
  public static StreamingStorage open(StorageBackend backend, Env env, OutageWait wait) {
    return switch (backend.getBackendCase()) {
      case LOCAL -> {
        var config = new StorageConfig("local://" + backend.getLocal().getPath(), "");
        yield open(Storages.canonical(config), env);
      }
      case S3 -> S3Backends.open(backend.getS3(), env, wait);
      case NOOP -> new NoopStorage();
      case GCS -> throw unsupported("Google Cloud Storage (gcs://)");
      case AZURE_BLOB_STORAGE -> throw unsupported("Azure Blob Storage (azure://)");
      case HDFS -> throw unsupported("HDFS (hdfs://)");
      case CLOUD_DYNAMIC -> throw unsupported("the storage backend cloud_dynamic");
      case BACKEND_NOT_SET -> throw unsupported("a missing or unknown storage backend");
    };
  }

  /// The storage that a user names. Its key file is not used, since BR has its own cipher.
  public static StreamingStorage open(StorageConfig config, Env env) {
    return Storages.openForeign(config, env);
  }

  private static StorageException unsupported(String what) {
    return new StorageException(
        what + " is not supported by Cairn; use local://DIRECTORY or s3://BUCKET/PREFIX");
  }
}
