package dev.cairn.it.combined;

import dev.cairn.it.load.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/// What [Breaks] and a consumer of the change feed tell each other. Thread-safe.
final class Follower {
  /// Whether the consumer runs.
  enum Mode {
    RANDOM,
    CONNECTED,
    STOPPED
  }

  private final String name;
  private final Progress progress;
  private final List<String> requiredFailures = new ArrayList<>();
  private volatile Mode mode = Mode.RANDOM;
  private volatile Mode obeyed = Mode.RANDOM;
  private volatile Mode duringBreak = Mode.RANDOM;
  private volatile long comparedTs;

  Follower(String name, Progress progress) {
    this.name = name;
    this.progress = progress;
    requireFailure(failure(Mode.CONNECTED));
    requireFailure(failure(Mode.STOPPED));
    progress.expect(event("comparisons"));
    progress.expect(event("comparisons after resuming"));
  }

  String event(String what) {
    return name + ": " + what;
  }

  private String failure(Mode when) {
    return event("named breaks while " + when);
  }

  /// Declares an event until which breaks go on. Call it before the load starts.
  void requireFailure(String event) {
    requiredFailures.add(event);
    progress.expect(event);
  }

  /// Whether it has named breaks in all the required ways.
  boolean hasNamedBreaks() {
    return progress.missing().stream().noneMatch(requiredFailures::contains);
  }

  /// Sets the mode for a break, and returns whether the consumer has adopted it.
  boolean impose(Mode wanted) {
    duringBreak = wanted;
    mode = wanted;
    return obeyed == wanted;
  }

  void release() {
    mode = Mode.RANDOM;
  }

  boolean isHeldStopped() {
    return mode == Mode.STOPPED;
  }

  /// Tells the consumer whether to run. By itself, it runs for about three quarters of the time.
  ///
  /// @param steps for how many calls it stays stopped, on average
  void steer(boolean isRunning, int steps, SplittableRandom random, Consumer<Boolean> setRunning) {
    var wanted = mode;
    setRunning.accept(
        switch (wanted) {
          case RANDOM -> isRunning ? random.nextInt(3 * steps) > 0 : random.nextInt(steps) == 0;
          case CONNECTED -> true;
          case STOPPED -> false;
        });
    obeyed = wanted;
  }

  /// The latest checkpoint at which its data equalled the cluster's.
  long comparedTs() {
    return comparedTs;
  }

  void onCompared(long checkpoint, boolean hasResumed) {
    progress.count(event("comparisons"));
    if (hasResumed) {
      progress.count(event("comparisons after resuming"));
    }
    comparedTs = checkpoint;
  }

  /// Counts a failure whose cause has been checked.
  void onFailed(String message, long checkpoint, boolean isBreak) {
    Log.info("the " + name + " ends at " + checkpoint + ": " + message);
    progress.count(isBreak ? failure(duringBreak) : event("passed by GC"));
  }

  @Override
  public String toString() {
    return "%s %s, wanted %s, compared at %d".formatted(name, obeyed, mode, comparedTs);
  }
}
