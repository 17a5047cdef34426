package dev.cairn.cli.playground;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.Console;
import dev.cairn.tools.tidb.TidbProcess;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The playground's TiDB, which the shutdown hook may stop at any time. Thread-safe.
final class PlaygroundTidb {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private @Nullable TidbProcess process;
  private volatile boolean stopping;

  /// Starts TiDB and waits until it accepts connections.
  TidbProcess start(TidbProcess.Config config, Console console) {
    console.note("starting TiDB on " + TidbProcess.HOST + ":" + config.port());
    var started = launch(config);
    console.note("  tidb is process " + started.pid() + ", log " + config.log());
    started.awaitReady(START_TIMEOUT);
    var _ = started.exit().thenAccept(this::onExit);
    return started;
  }

  private synchronized TidbProcess launch(TidbProcess.Config config) {
    if (stopping) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, "the playground is being stopped");
    }
    var started = TidbProcess.start(config);
    process = started;
    return started;
  }

  private void onExit(String message) {
    if (!stopping) {
      failure.complete(new CairnException(ErrorCode.REQUEST_FAILED, message));
    }
  }

  /// Completes with the cause if TiDB exits after it was ready and before [#stop].
  CompletableFuture<Throwable> failure() {
    return failure;
  }

  synchronized void stop() {
    stopping = true;
    if (process != null) {
      process.close();
    }
  }
}
