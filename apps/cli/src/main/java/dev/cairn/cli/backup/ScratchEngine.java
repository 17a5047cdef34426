package dev.cairn.cli.backup;

import dev.cairn.base.env.Env;
import dev.cairn.cli.terminal.Console;
import dev.cairn.engine.Engine;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// An engine in a temporary directory, which is deleted on close and when the process is stopped.
final class ScratchEngine implements AutoCloseable {
  private final ScratchDirectory directory;
  private final boolean isBackupEncrypted;
  private @Nullable RocksEngine engine;

  ScratchEngine(Env env, Console console, Path parent, boolean isBackupEncrypted) {
    this.isBackupEncrypted = isBackupEncrypted;
    directory = new ScratchDirectory(env, console, parent);
  }

  /// Opens the engine on first use.
  Engine engine() {
    if (engine == null) {
      engine =
          RocksEngine.open(
              directory.disk(isBackupEncrypted), directory.path(), RocksOptions.withoutWal());
    }
    return engine;
  }

  @Override
  public void close() {
    try {
      if (engine != null) {
        engine.close();
      }
    } finally {
      directory.close();
    }
  }
}
