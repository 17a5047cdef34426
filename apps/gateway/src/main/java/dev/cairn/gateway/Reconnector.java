package dev.cairn.gateway;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.gateway.source.Connection;
import dev.cairn.rpc.channel.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a [Connection] running on its own thread, with back-off, and knows its state.
final class Reconnector implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Reconnector.class);
  private static final Duration DELAY_MIN = Duration.ofMillis(200);
  private static final Duration DELAY_MAX = Duration.ofSeconds(10);

  private final Connection connection;
  private final Thread thread;
  private volatile String problem = "connecting";
  private volatile boolean isClosed;

  Reconnector(String name, Connection connection, Consumer<Throwable> onFatal) {
    this.connection = connection;
    thread =
        Thread.ofPlatform()
            .daemon()
            .name(name)
            .uncaughtExceptionHandler((_, bug) -> onFatal.accept(bug))
            .unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  void stopIntake() {
    connection.stopIntake();
  }

  String name() {
    return thread.getName();
  }

  /// Empty while the connection works.
  String problem() {
    return problem;
  }

  private void run() {
    var backoff = new Backoff(DELAY_MIN, DELAY_MAX, SystemEnv.create().random());
    try {
      while (!isClosed) {
        long start = System.nanoTime();
        try {
          connection.run(this::report);
        } catch (CairnException | IOException e) {
          report(describe(e));
        } catch (ExecutionException e) {
          report(describe(Throwables.getRootCause(e)));
        }
        // A connection that ends at once, as when two gateways share a session, is no success.
        if (System.nanoTime() - start > DELAY_MAX.toNanos()) {
          backoff.reset();
        }
        Thread.sleep(backoff.next());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static String describe(Throwable failure) {
    return Objects.requireNonNullElse(failure.getMessage(), failure.toString())
        .replaceAll("\\p{Cntrl}", " ");
  }

  private void report(String state) {
    if (!state.equals(problem) && !isClosed) {
      problem = state;
      if (state.isEmpty()) {
        log.atInfo().addKeyValue("connection", name()).log("connected");
      } else {
        log.atWarn()
            .addKeyValue("connection", name())
            .addKeyValue("reason", state)
            .log("not ready; the gateway keeps trying");
      }
    }
  }

  @Override
  public void close() {
    isClosed = true;
    thread.interrupt();
    Uninterruptibles.joinUninterruptibly(thread, Duration.ofSeconds(2));
  }
}
