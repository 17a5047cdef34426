package dev.cairn.cli.backup;

import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A temporary directory, which is deleted on close and when the process is stopped.
final class ScratchDirectory implements AutoCloseable {
  private final Env env;
  private final Console console;
  private final Path path;
  private final Thread cleanup = new Thread(this::delete, "scratch-cleanup");

  /// Creates the directory in `parent`. Only its owner can read it, as it holds unencrypted data.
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
