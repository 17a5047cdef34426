package dev.cairn.cli.backup;

import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.Console;
import dev.cairn.engine.Engine;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// An engine in a temporary directory, which is deleted on close and when the process is stopped.
final class ScratchEngine implements AutoCloseable {
  private final Env env;
  private final Console console;
  private final Path directory;
  private final Thread cleanup = new Thread(this::delete, "scratch-cleanup");
  private @Nullable RocksEngine engine;

  /// Creates the directory in `parent`. Only its owner can read it, as it holds unencrypted data.
  ScratchEngine(Env env, Console console, Path parent) {
    this.env = env;
    this.console = console;
    try {
      directory = Files.createTempDirectory(parent, "cairn-restore-");
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.DISK_FAILED,
          "cannot create a temporary directory in " + parent + "; choose another with --temp-dir",
          e);
    }
    Runtime.getRuntime().addShutdownHook(cleanup);
  }

  /// Opens the engine on first use.
  Engine engine() {
    if (engine == null) {
      engine = RocksEngine.open(directory, RocksOptions.withoutWal());
    }
    return engine;
  }

  private void delete() {
    try {
      env.disk().deleteRecursively(directory);
    } catch (IOException e) {
      console.note("warning: cannot delete the temporary directory " + directory + ": " + e);
    }
  }

  @Override
  public void close() {
    try {
      if (engine != null) {
        engine.close();
      }
    } finally {
      delete();
      Runtime.getRuntime().removeShutdownHook(cleanup);
    }
  }
}
