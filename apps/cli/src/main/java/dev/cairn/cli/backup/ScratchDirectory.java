package dev.cairn.cli.backup;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.Console;
import dev.cairn.engine.cipher.DataKeyRing;
import dev.cairn.engine.cipher.EncryptedDisk;
import dev.cairn.engine.rocks.RocksEncryption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A temporary directory, which is deleted on close and when the process is stopped.
final class ScratchDirectory implements AutoCloseable {
  private final Env env;
  private final Console console;
  private final Path path;
  private final Thread cleanup = new Thread(this::delete, "scratch-cleanup");

  /// Creates the directory in `parent`. Only its owner can read it, as it may hold unencrypted
  /// data.
  ScratchDirectory(Env env, Console console, Path parent) {
    this.env = env;
    this.console = console;
    try {
      path = Files.createTempDirectory(parent, "cairn-restore-");
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.DISK_FAILED,
          "cannot create a temporary directory in " + parent + "; choose another with --temp-dir",
          e);
    }
    Runtime.getRuntime().addShutdownHook(cleanup);
  }

  Path path() {
    return path;
  }

  /// The disk for its files. The data of an encrypted backup is encrypted here too, with a key that
  /// exists only in memory.
  Disk disk(boolean isBackupEncrypted) {
    if (!isBackupEncrypted) {
      return env.disk();
    }
    if (!RocksEncryption.isSupported()) {
      console.note(
          "warning: on this platform, the temporary files in " + path + " are not encrypted");
      return env.disk();
    }
    var keys = DataKeyRing.temporary();
    try {
      RocksEncryption.selfTest(keys, path.resolve("self-test"));
    } catch (IOException e) {
      throw new CairnException(ErrorCode.DISK_FAILED, "cannot write to " + path + ": " + e, e);
    }
    return new EncryptedDisk(env.disk(), keys, file -> file.startsWith(path));
  }

  private void delete() {
    try {
      env.disk().deleteRecursively(path);
    } catch (IOException e) {
      console.note("warning: cannot delete the temporary directory " + path + ": " + e);
    }
  }

  @Override
  public void close() {
    delete();
    Runtime.getRuntime().removeShutdownHook(cleanup);
  }
}
