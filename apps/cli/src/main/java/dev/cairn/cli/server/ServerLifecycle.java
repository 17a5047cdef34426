package dev.cairn.cli.server;

import dev.cairn.cli.log.LogSetup;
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
public final class ServerLifecycle {
  private static final Logger log = LoggerFactory.getLogger(ServerLifecycle.class);

  private ServerLifecycle() {}

  /// Waits until `fatal` completes, closes the server and returns the exit code. On a signal it
  /// does not return; a shutdown hook closes the server.
  public static int await(Runnable close, CompletableFuture<Throwable> fatal) {
    return await(close, fatal, _ -> false);
  }

  /// As above, but a cause that `isNormalExit` accepts is a normal exit.
  static int await(
      Runnable close, CompletableFuture<Throwable> fatal, Predicate<Throwable> isNormalExit) {
    var closed = new AtomicBoolean();
    Runnable closeOnce =
        () -> {
          if (closed.compareAndSet(false, true)) {
            close.run();
            LogSetup.flush();
          }
        };
    Runtime.getRuntime().addShutdownHook(new Thread(closeOnce, "shutdown"));
    ThreadPriorities.adjust();
    var failure = fatal.join();
    var inner = failure instanceof CompletionException ? failure.getCause() : null;
    var cause = inner == null ? failure : inner;
    if (isNormalExit.test(cause)) {
      log.atInfo().log("shutting down: {}", cause.getMessage());
      closeOnce.run();
      return Exit.OK;
    }
    log.atError()
        .setCause(cause)
        .log("fatal server error; the process exits. Fix the cause below, then restart it");
    closeOnce.run();
    return Exit.FAILED;
  }

  /// Shuts down gracefully when standard input closes, which means that the parent process has
  /// exited.
  public static void exitWithParent() {
    Thread.ofPlatform().daemon().name("parent").start(ServerLifecycle::watchParent);
  }

  @SuppressWarnings("SystemIn") // its only reader
  private static void watchParent() {
    try (InputStream in = System.in) {
      while (in.read() >= 0) {
        // Only the end of the input matters.
      }
    } catch (IOException e) {
      log.atDebug()
          .setCause(e)
          .log("standard input failed; assuming that the parent process exited");
    }
    Runtime.getRuntime().exit(Exit.OK);
  }
}
