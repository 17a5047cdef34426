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

/// A server process from its start to its end: it ends by a signal (SIGTERM, SIGINT: gracefully) or
/// because the server cannot go on.
public final class Lifetime {
  private static final Logger LOG = LoggerFactory.getLogger(Lifetime.class);

  private Lifetime() {}

  /// Waits for the end of `server`, closes it and returns the exit code. A signal does not return:
  /// the server is closed on the way out. `fatal` completes when the server cannot go on.
  public static int await(Runnable close, CompletableFuture<Throwable> fatal) {
    return await(close, fatal, _ -> false);
  }

  /// The same of a server that may be `dismissed`, which is no failure.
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
      LOG.atInfo().log("The process stops: {}", cause.getMessage());
      once.run();
      return Exit.OK;
    }
    LOG.atError().setCause(cause).log("The process stops because its server cannot go on");
    once.run();
    return Exit.FAILED;
  }

  /// Ends the process gracefully when standard input ends, that is, when the process that started
  /// this one is gone.
  public static void endWithParent() {
    Thread.ofPlatform().daemon().name("parent").start(Lifetime::watchParent);
  }

  @SuppressWarnings("SystemIn") // nobody else reads it
  private static void watchParent() {
    try (InputStream in = System.in) {
      while (in.read() >= 0) {
        // whatever comes is no end
      }
    } catch (IOException ended) {
      LOG.atDebug().setCause(ended).log("Standard input broke, as it does when a parent dies");
    }
    Runtime.getRuntime().exit(Exit.OK);
  }
}
