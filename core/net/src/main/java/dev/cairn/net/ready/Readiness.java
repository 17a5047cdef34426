package dev.cairn.net.ready;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Consumer;

/// Runs the readiness checks periodically and caches their results.
///
/// A query only reads the cached state and never runs a check. Checks share a worker thread, and
/// another is started whenever none is idle, so a check that hangs blocks only itself. Thread-safe.
public final class Readiness implements AutoCloseable {
  private static final int PER_MILLE = 1_000;

  /// Intervals are shortened by a random jitter of up to this fraction, to spread the runs.
  private static final int JITTER_PER_MILLE = 200;

  private final Env env;
  private final String name;
  private final Consumer<Throwable> onFatal;
  private final Loop loop;
  private final List<CheckState> states;
  private final Deque<Loop> idleWorkers = new ArrayDeque<>();
  private volatile boolean closed;

  /// The latest results, replaced atomically.
  private volatile State state;

  private record State(boolean isBasic, boolean isFull, List<CheckReport> checks) {
    static State of(List<CheckReport> checks) {
      return new State(
          isReady(ReadinessLevel.BASIC, checks), isReady(ReadinessLevel.FULL, checks), checks);
    }

    private static boolean isReady(ReadinessLevel grade, List<CheckReport> checks) {
      return checks.stream()
          .allMatch(report -> report.check().grade().compareTo(grade) > 0 || report.isReady(false));
    }
  }

  /// Starts running the `builtIn` checks and those found on the class path.
  ///
  /// @param name the prefix of the thread names
  /// @param onFatal receives a bug in this class; an exception from a check is that check's result
  public static Readiness open(
      Env env, String name, List<ReadyCheck> builtIn, Consumer<Throwable> onFatal) {
    var checks = new ArrayList<>(builtIn);
    try {
      ServiceLoader.load(ReadyCheck.class).forEach(check -> checks.add(NamedCheck.of(check)));
    } catch (ServiceConfigurationError | RuntimeException broken) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "a readiness check on the class path cannot be loaded: " + broken.getMessage(),
          broken);
    }
    var readiness = new Readiness(env, name, checks, onFatal);
    readiness.start();
    return readiness;
  }

  /// Creates an instance that is not started and not ready. The names of `checks` must be unique.
  Readiness(Env env, String name, List<ReadyCheck> checks, Consumer<Throwable> onFatal) {
    this.env = env;
    this.name = name;
    this.onFatal = onFatal;
    this.states =
        checks.stream()
            .sorted(Comparator.comparing(ReadyCheck::name))
            .map(check -> new CheckState(check, env.clock()))
            .toList();
    Set<String> names = new HashSet<>();
    for (var check : checks) {
      if (!names.add(check.name())) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID,
            "two readiness checks are named " + check.name() + "; rename the one that you added");
      }
    }
    this.state = State.of(reports());
    this.loop = env.loops().open(name, onFatal);
  }

  private List<CheckReport> reports() {
    return states.stream().map(CheckState::report).toList();
  }

  void start() {
    loop.execute(() -> states.forEach(this::runPeriodically));
  }

  /// Runs every check that is not already running, for example after a state change.
  public void checkNow() {
    loop.execute(() ->
        states.stream().filter(checkState -> !checkState.isRunning()).forEach(this::startRun));
  }

  /// Whether all checks up to that grade are ready.
  public boolean isReady(ReadinessLevel grade) {
    var now = state;
    return switch (grade) {
      case BASIC -> now.isBasic;
      case FULL -> now.isFull;
      case ADVISORY -> State.isReady(grade, now.checks);
    };
  }

  /// The latest report of each check, sorted by name.
  public List<CheckReport> checks() {
    return state.checks;
  }

  private void runPeriodically(CheckState checkState) {
    if (!checkState.isRunning()) {
      startRun(checkState);
    }
    loop.schedule(jitteredDelay(checkState), () -> runPeriodically(checkState));
  }

  private Duration jitteredDelay(CheckState checkState) {
    long nanos = checkState.nextDelay().toNanos();
    return Duration.ofNanos(nanos - nanos / PER_MILLE * env.random().nextInt(JITTER_PER_MILLE));
  }

  private void startRun(CheckState checkState) {
    var worker =
        idleWorkers.isEmpty()
            ? env.loops().open(name + "-check", onFatal)
            : idleWorkers.removeLast();
    long run = checkState.startRun();
    worker.execute(() -> {
      var recordResult = runCheck(checkState);
      loop.execute(() -> {
        recordResult.run();
        publish();
        release(worker);
      });
      if (closed) {
        worker.close();
      }
    });
    loop.schedule(
        checkState.check().timeout(),
        () -> {
          if (checkState.isStillRunning(run)) {
            checkState.onTimeout();
            publish();
          }
        });
  }

  /// Runs the check and returns the action that records its result. Catches everything, because
  /// checks may be third-party code.
  private static Runnable runCheck(CheckState checkState) {
    try {
      var finding = Objects.requireNonNull(checkState.check().look(), "the check returned null");
      return () -> checkState.onResult(finding);
    } catch (CairnException failure) {
      return () -> checkState.onResult(CheckResult.notReady(String.valueOf(failure.getMessage())));
    } catch (Throwable thrown) {
      return () -> checkState.onException(thrown);
    }
  }

  private void publish() {
    state = State.of(reports());
  }

  private void release(Loop worker) {
    if (closed || !idleWorkers.isEmpty()) {
      worker.close();
    } else {
      idleWorkers.add(worker);
    }
  }

  /// Stops running checks. A check that never returns keeps its thread and resources.
  @Override
  public void close() {
    closed = true;
    loop.execute(() -> idleWorkers.forEach(Loop::close));
    loop.close();
  }
}
