package dev.cairn.it.combined;

import dev.cairn.base.error.CairnException;
import dev.cairn.client.Range;
import dev.cairn.it.combined.Break.Kind;
import dev.cairn.it.combined.Break.Timing;
import dev.cairn.it.combined.Follower.Mode;
import dev.cairn.it.load.Load;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/// Draws breaks in history and takes each through its [Phase]s, as steps of a thread of the load.
/// [Nemesis] starts them. A step that throws is repeated.
final class Breaks implements Runnable {
  private static final Duration RETRY_PAUSE = Duration.ofMillis(400);

  /// A slower store may have answered before PD had the end.
  private static final Duration PROMPT = Duration.ofSeconds(10);

  private static final Duration OVERDUE = Duration.ofSeconds(45);

  private enum Phase {
    /// Draws one break of each kind, and writes the keys that they remove.
    DRAWING,
    STARTING,
    /// Until both consumers have those keys, and run or are stopped as planned.
    PREPARING,
    READY,
    RUNNING,
    /// Until PD has no open break.
    ENDING,
    /// Until both consumers equal the cluster after the break.
    RECOVERING,
    FINISHED
  }

  private final SecuredSite cluster;
  private final User admin;
  private final BreakHistory history;
  private final Follower watch;
  private final Follower standby;
  private final SplittableRandom random;
  private final List<Break> drawn = new ArrayList<>();
  private volatile Phase phase = Phase.DRAWING;
  private volatile Break current;
  private volatile boolean isFinishing;
  private volatile String lastError = "";
  private BreakRequests requests;
  private int completed;
  private boolean holdsGc;
  private long filledTs;
  private long preparedTs;
  private long readyTs;
  private long restorePointTs;
  private long doneTs;
  private volatile long startedAt;
  private boolean isPrompt;

  Breaks(SecuredSite cluster, User admin, BreakHistory history, Follower watch, Follower standby) {
    this.cluster = cluster;
    this.admin = admin;
    this.history = history;
    this.watch = watch;
    this.standby = standby;
    this.random = admin.random();
    for (var kind : Kind.values()) {
      admin.progress().expect("breaks: " + kind);
    }
    admin.progress().expect("breaks: during a fault");
  }

  @Override
  public void run() {
    if (!isRunning() && phase != Phase.RECOVERING && hasCoveredAll()) {
      releaseGc();
      if (isFinishing) {
        watch.release();
        standby.release();
        phase = Phase.FINISHED;
      }
    }
    switch (phase) {
      case DRAWING -> draw();
      case STARTING -> takeNext();
      case PREPARING -> prepare();
      case READY -> {
        if (isFinishing) {
          start(Timing.WITHOUT_FAULT);
        }
      }
      case RUNNING -> attempt();
      case ENDING -> end();
      case RECOVERING -> recover();
      case FINISHED -> Load.sleep(RETRY_PAUSE);
    }
  }

  private void draw() {
    if (drawn.size() == completed) {
      var kinds = new ArrayList<>(List.of(Kind.values()));
      // Nemesis may put off a deletion, and the first break must happen during a fault.
      do {
        Collections.shuffle(kinds, random);
      } while (kinds.getFirst() == Kind.DELETION);
      boolean stopsWatch = random.nextBoolean();
      boolean stopsStandby = random.nextBoolean();
      for (var kind : kinds) {
        // By design, the log backup fails if a store dies between a deletion and its flush.
        var timing =
            kind == Kind.DELETION || random.nextInt(3) == 0
                ? Timing.AFTER_FAILOVER
                : Timing.WITH_FAULT;
        drawn.add(
            new Break(
                drawn.size(), kind, timing, mode(kind, stopsWatch), mode(kind, stopsStandby)));
      }
    }
    var txn = admin.client().txn();
    txn.execute(transaction ->
        drawn.stream()
            .skip(completed)
            .filter(one -> one.kind() != Kind.IMPORT)
            .forEach(one ->
                one.pairs().forEach((key, name) -> transaction.put(key, Values.content(name)))));
    // The scan leaves no locks.
    var snapshot = txn.snapshot();
    var _ = snapshot.scan(Range.prefix(Break.PREFIX)).toList();
    filledTs = snapshot.timestamp();
    phase = Phase.STARTING;
  }

  /// A consumer is stopped for one of the two kinds at which it must fail, and runs for the other.
  private Mode mode(Kind kind, boolean stopsForDeletion) {
    if (kind == Kind.IMPORT) {
      return admin.pick(List.of(Mode.values()));
    }
    return (kind == Kind.DELETION) == stopsForDeletion ? Mode.STOPPED : Mode.CONNECTED;
  }

  private void takeNext() {
    current = drawn.get(completed);
    preparedTs = admin.client().txn().timestamp();
    // Until both consumers have named breaks, GC must not end them first.
    if (!hasCoveredAll()) {
      holdsGc = true;
      cluster.holdGc(preparedTs, Duration.ofHours(1));
    }
    phase = Phase.PREPARING;
  }

  private void releaseGc() {
    if (holdsGc) {
      cluster.holdGc(0, Duration.ZERO);
      holdsGc = false;
    }
  }

  private boolean hasCoveredAll() {
    return completed >= Kind.values().length && watch.hasNamedBreaks() && standby.hasNamedBreaks();
  }

  private void prepare() {
    // The manual asks for a flush before UnsafeDestroyRange. The query also finds a failed task.
    if (!haveCompared(preparedTs)
        || (cluster.logCheckpoint() < filledTs && current.kind() == Kind.DESTRUCTION)) {
      Load.sleep(RETRY_PAUSE);
      return;
    }
    boolean watchObeys = watch.impose(current.watch());
    if (standby.impose(current.standby()) && watchObeys) {
      readyTs = admin.client().txn().timestamp();
      phase = Phase.READY;
    }
  }

  private boolean haveCompared(long ts) {
    return watch.comparedTs() >= ts && standby.comparedTs() >= ts;
  }

  /// The break that waits for [#start].
  Optional<Break> ready() {
    return phase == Phase.READY ? Optional.of(current) : Optional.empty();
  }

  /// Starts the break that is [#ready].
  void start(Timing timing) {
    Log.info("starting " + current + " " + timing);
    if (timing != Timing.WITHOUT_FAULT) {
      admin.progress().count("breaks: during a fault");
    }
    history.start(current, readyTs);
    requests = null;
    startedAt = History.now();
    isPrompt = true;
    phase = Phase.RUNNING;
  }

  /// Keeps later imports out of the past of a restore point. Call it before the next [#start].
  void onRestorePoint(long ts) {
    restorePointTs = ts;
  }

  private void attempt() {
    if (requests == null) {
      // The consumers have usually passed the older timestamp. The first import has it.
      boolean isOld = current.number() / Kind.values().length % 2 == 0;
      long importTs =
          isOld ? Math.max(preparedTs, restorePointTs + 1) : admin.client().txn().timestamp();
      requests = new BreakRequests(cluster.admin(), current, importTs);
    }
    try {
      requests.attempt();
      phase = Phase.ENDING;
    } catch (CairnException e) {
      isPrompt = false;
      if (!lastError.equals(e.getMessage())) {
        lastError = String.valueOf(e.getMessage());
        Log.info("repeating " + current.kind() + ": " + lastError);
      }
      Load.sleep(RETRY_PAUSE);
    }
  }

  private void end() {
    if (cluster.hasOpenBreak()) {
      isPrompt = false;
      Load.sleep(RETRY_PAUSE);
      return;
    }
    doneTs = admin.client().txn().timestamp();
    history.finish(current, doneTs, isPrompt && History.now() - startedAt < PROMPT.toNanos());
    Log.info(current.kind() + " is done at " + doneTs);
    admin.progress().count("breaks: " + current.kind());
    lastError = "";
    completed++;
    watch.release();
    standby.release();
    phase = Phase.RECOVERING;
  }

  private void recover() {
    if (haveCompared(doneTs)) {
      phase = completed < drawn.size() ? Phase.STARTING : Phase.DRAWING;
    }
  }

  /// Whether a break has started, and may not have its whole effect yet.
  boolean isRunning() {
    var now = phase;
    return now == Phase.RUNNING || now == Phase.ENDING;
  }

  boolean isOverdue() {
    return isRunning() && History.now() - startedAt > OVERDUE.toNanos();
  }

  /// Runs the breaks that every run needs and this one lacks, and then no others.
  void finish() {
    isFinishing = true;
  }

  boolean isFinished() {
    return phase == Phase.FINISHED;
  }

  @Override
  public String toString() {
    return "%s is %s; %s; %s; last error: %s".formatted(current, phase, watch, standby, lastError);
  }
}
