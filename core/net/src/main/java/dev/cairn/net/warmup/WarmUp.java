package dev.cairn.net.warmup;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.net.ready.CheckResult;
import dev.cairn.net.ready.NamedCheck;
import dev.cairn.net.ready.ReadinessLevel;
import dev.cairn.net.ready.ReadyCheck;
import dev.cairn.net.ready.Subsystem;
import dev.cairn.rpc.channel.HostPort;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs requests against scratch services beside a server that has just started, so that the JVM
/// loads and compiles their code before `/ready` passes.
///
/// The server serves meanwhile. A warm-up that fails or hangs is logged and counts as finished.
/// Thread-safe.
public final class WarmUp implements AutoCloseable {
  /// The system property with the duration in milliseconds. Only the launcher and the AOT training
  /// set it.
  public static final String PROPERTY = "cairn.warmUpMillis";

  /// Begins the names of the threads of the scratch services, which the server's log leaves out.
  public static final String THREAD_PREFIX = "warm-up-";

  /// Where scratch services listen.
  public static final HostPort LISTEN =
      new HostPort(InetAddress.getLoopbackAddress().getHostAddress(), 0);

  private static final Logger log = LoggerFactory.getLogger(WarmUp.class);

  /// For the last round and for closing the scratch services.
  private static final Duration GRACE = Duration.ofSeconds(2);

  private static final Duration ABANDON_AFTER = Duration.ofSeconds(30);

  private final Env env;
  private final Duration duration;
  private final AtomicInteger rounds = new AtomicInteger();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final CountDownLatch exited = new CountDownLatch(1);
  private volatile @Nullable Loop supervisor;
  private volatile long startNanos;
  private volatile boolean isFinished;
  private volatile boolean closed;

  /// Opens scratch services, sends them rounds of requests until [#isOver], and closes them.
  public interface Workload {
    void run() throws Exception;
  }

  /// A warm-up that has not started. With a duration of zero it is finished.
  public WarmUp(Env env, Duration duration) {
    this.env = env;
    this.duration = duration;
    this.isFinished = !duration.isPositive();
  }

  /// The warm-up that [#PROPERTY] asks for. Only the first server of a process gets it.
  public static WarmUp ofProcess(Env env) {
    var duration = Duration.ofMillis(Integer.getInteger(PROPERTY, 0));
    System.clearProperty(PROPERTY);
    return new WarmUp(env, duration);
  }

  /// Starts `workload` in the background and calls `onFinished` later, unless this is finished.
  public void start(Workload workload, Runnable onFinished) {
    if (isFinished) {
      return;
    }
    startNanos = env.clock().monotonicNanos();
    var loop = env.loops().open("warm-up", this::fail);
    supervisor = loop;
    Runnable finish =
        () -> {
          finish();
          onFinished.run();
          loop.close();
        };
    loop.schedule(duration.plus(GRACE), finish);
    scratchLoops()
        .spawnOnPlatformThread(
            "client",
            () -> {
              try {
                workload.run();
              } catch (Throwable thrown) {
                fail(thrown);
              }
              exited.countDown();
              loop.execute(finish);
            });
  }

  private void finish() {
    if (!isFinished && !closed) {
      var cause = failure.get();
      if (cause != null) {
        log.atWarn().setCause(cause).log("warm-up failed; the first requests may be slow");
      } else if (rounds.get() == 0 || exited.getCount() > 0) {
        log.atWarn()
            .addKeyValue("rounds", rounds.get())
            .log("warm-up ran out of time; the first requests may be slow");
      } else {
        log.atInfo()
            .addKeyValue("rounds", rounds.get())
            .addKeyValue("ms", elapsed().toMillis())
            .log("warm-up finished");
      }
    }
    isFinished = true;
  }

  private Duration elapsed() {
    return Duration.ofNanos(env.clock().monotonicNanos() - startNanos);
  }

  /// Creates the threads of the scratch services.
  public Loops scratchLoops() {
    return new PrefixedLoops(THREAD_PREFIX, env.loops());
  }

  /// Ends the warm-up because of a failure in a scratch service.
  public void fail(Throwable cause) {
    failure.compareAndSet(null, cause);
  }

  /// Counts a round of requests that has succeeded.
  public void countRound() {
    rounds.incrementAndGet();
  }

  /// Whether the workload must end.
  public boolean isOver() {
    return closed || failure.get() != null || elapsed().compareTo(duration) >= 0;
  }

  /// The timeout for the workload's calls. It lets a workload that hangs release its resources.
  public Duration callTimeout() {
    return duration.plus(ABANDON_AFTER);
  }

  /// Whether the server no longer waits for the warm-up.
  public boolean isFinished() {
    return isFinished;
  }

  /// The readiness check `warm-up`.
  public ReadyCheck check() {
    return new NamedCheck("warm-up", Subsystem.WORKERS, ReadinessLevel.BASIC, this::finding)
        .aboutStarting();
  }

  private CheckResult finding() {
    var message =
        isFinished
            ? ""
            : "waiting for the warm-up, which takes a few seconds once the server has started";
    var cause = failure.get();
    return CheckResult.unless(
        message,
        cause == null
            ? Map.of("rounds", rounds.get())
            : Map.of("rounds", rounds.get(), "failure", cause.toString()));
  }

  /// Ends the workload, and gives it a moment to close its services.
  @Override
  public void close() {
    closed = true;
    var loop = supervisor;
    if (loop != null && !isFinished) {
      try {
        var _ = exited.await(GRACE.toNanos(), TimeUnit.NANOSECONDS);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
      loop.close();
    }
  }
}
