package dev.cairn.cli.server;

import dev.cairn.cli.log.Logs;
import dev.cairn.cli.terminal.Exit;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a server process running until a signal (SIGTERM or SIGINT, graceful) or a fatal error.
public final class Lifetime {
  private static final Logger LOG = LoggerFactory.getLogger(Lifetime.class);

  private Lifetime() {}

  /// Waits until `fatal` completes, closes the server and returns the exit code. On a signal it
  /// does not return; a shutdown hook closes the server.
  public static int await(Runnable close, CompletableFuture<Throwable> fatal) {
    return await(close, fatal, _ -> false);
  }

  /// As above, but a cause that `dismissed` accepts is a normal exit.
  static int await(
      Runnable close, CompletableFuture<Throwable> fatal, Predicate<Throwable> dismissed) {
    var closed = new AtomicBoolean();
    Runnable once =
        () -> {
          if (closed.compareAndSet(false, true)) {
            close.run();
            Logs.flush();
          }
        };
    Runtime.getRuntime().addShutdownHook(new Thread(once, "shutdown"));
    var told = fatal.join();
    var inner = told instanceof CompletionException ? told.getCause() : null;
    var cause = inner == null ? told : inner;
    if (dismissed.test(cause)) {
      LOG.atInfo().log("shutting down: {}", cause.getMessage());
      once.run();
      return Exit.OK;
    }
    LOG.atError()
        .setCause(cause)
        .log("fatal server error; the process exits. Fix the cause below, then restart it");
    once.run();
    return Exit.FAILED;
  }

  /// Shuts down gracefully when standard input closes, which means that the parent process has
  /// exited.
  public static void endWithParent() {
    Thread.ofPlatform().daemon().name("parent").start(Lifetime::watchParent);
  }

  @SuppressWarnings("SystemIn") // its only reader
  private static void watchParent() {
    try (InputStream in = System.in) {
      while (in.read() >= 0) {
        // Only the end of the input matters.
      }
    } catch (IOException ended) {
      LOG.atDebug()
          .setCause(ended)
          .log("standard input failed; assuming that the parent process exited");
    }
    Runtime.getRuntime().exit(Exit.OK);
  }
}
