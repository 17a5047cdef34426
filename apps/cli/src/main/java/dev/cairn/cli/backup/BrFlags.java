package dev.cairn.cli.backup;

import static dev.cairn.base.error.InvalidInput.invalid;
import static dev.cairn.base.error.InvalidInput.requireValid;

import dev.cairn.backup.br.BrFiles;
import dev.cairn.backup.br.BrStorages;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.restore.BrMeta;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.base.env.Env;
import dev.cairn.cli.terminal.Console;
import dev.cairn.engine.replicated.RawFormat;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of a command that reads the data of a backup that BR has written.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
final class BrFlags {
  @Mixin private final CrypterFlags crypter = new CrypterFlags();

  @Option(
      names = "--source-format",
      paramLabel = "FORMAT",
      description =
          "v1, v1ttl or v2: the API version and TTL setting of the cluster that BR has backed up. Only needed if the command asks for it.")
  private @Nullable String format;

  @Option(
      names = "--temp-dir",
      paramLabel = "DIR",
      description =
          "Where to keep BR's files while they are read. They are encrypted only if the backup is."
              + " Default: the system's temporary directory.")
  private Path tempDir = Path.of(System.getProperty("java.io.tmpdir"));

  /// The work of a command on a backup of BR.
  interface Action {
    /// Returns the exit code.
    ///
    /// @param format null unless the user has given it
    int run(BrMeta meta, BrFiles files, Path scratch, @Nullable RawFormat format);
  }

  /// Whether the location has no backup of Cairn, and either has one of BR, finished or not, or can
  /// have no other. Throws if the options are those for the other kind.
  boolean isBrBackup(StorageConfig config, Env env) {
    boolean hasBrOptions = !crypter.cipher().isPlaintext() || format != null;
    boolean isBr;
    try (var storage = BrStorages.open(config, env)) {
      if (storage.read(FullManifest.NAME) != null) {
        requireValid(
            !hasBrOptions,
            "--crypter.* and --source-format are for BR's backups, but this one is Cairn's; its key goes in --key-file");
        return false;
      }
      isBr =
          config.hasForeignPrefix()
              || storage.read(BrMeta.LOCK_NAME) != null
              || storage.read(BrMeta.NAME) != null;
    } catch (StorageException e) {
      // Without the right to list, S3 refuses the read of an object that does not exist.
      isBr = hasManifest(config, env);
      if (!isBr) {
        throw e;
      }
    }
    requireValid(
        !isBr || config.keyFile().isEmpty(),
        "--key-file is for Cairn's backups, but this one is BR's; its key goes in --crypter.key-file");
    return isBr;
  }

  private static boolean hasManifest(StorageConfig config, Env env) {
    try (var storage = BrStorages.open(config, env)) {
      return storage.read(BrMeta.NAME) != null;
    } catch (StorageException _) {
      return false;
    }
  }

  /// Opens the backup and a scratch directory for `action`.
  int withBackup(StorageConfig config, Env env, Console console, Action action) {
    var given = format();
    var cipher = crypter.cipher();
    try (var storage = BrStorages.open(config, env);
        var scratch = new ScratchDirectory(env, console, tempDir)) {
      var files = new BrFiles(storage, cipher, scratch.disk(!cipher.isPlaintext()));
      return action.run(BrMeta.read(storage, cipher), files, scratch.path(), given);
    }
  }

  private @Nullable RawFormat format() {
    if (format == null) {
      return null;
    }
    return Arrays.stream(RawFormat.values())
        .filter(known -> known.name().equalsIgnoreCase(format))
        .findAny()
        .orElseThrow(() -> invalid("--source-format must be v1, v1ttl or v2"));
  }
}
