package dev.cairn.it.combined;

import dev.cairn.it.load.Progress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The workloads of [Keyspace#FOLLOWED]. A bank, an election and breaks in history change it, and a
/// watch and a standby follow it.
final class FollowedWorkloads implements AutoCloseable {
  private static final int CANDIDATES = 3;
  private static final Duration PAUSE = Duration.ofMillis(700);
  private static final Duration STANDBY_PAUSE = Duration.ofMillis(1_200);
  private static final Duration BREAK_PAUSE = Duration.ofMillis(50);

  private final BreakHistory history = new BreakHistory();
  private final List<Candidate> candidates = new ArrayList<>();
  private final GuardedWrites writes;
  private final Breaks breaks;
  private final ResumedStandby standby;

  /// Adds its threads to a load that has not started them yet.
  FollowedWorkloads(SecuredSite cluster, AllFeaturesLoad load, Progress progress) {
    writes = new GuardedWrites(progress);
    for (int i = 0; i < CANDIDATES; i++) {
      var user = load.user(Role.PRODUCER, Keyspace.FOLLOWED);
      candidates.add(new Candidate(user, writes, i == 0));
      load.addUnpaced(user, PAUSE, candidates.getLast());
    }
    var ofWatch = new Follower("watch", progress);
    var watcher = load.user(Role.WATCHER, Keyspace.FOLLOWED);
    load.addUnpaced(watcher, PAUSE, new ResumedWatch(cluster, watcher, history, ofWatch));

    var ofStandby = new Follower("standby", progress);
    var breaker = load.user(Role.ADMIN, Keyspace.FOLLOWED);
    breaks = new Breaks(cluster, breaker, history, ofWatch, ofStandby);
    load.addUnpaced(breaker, BREAK_PAUSE, breaks);

    var operator = load.user(Role.ADMIN, Keyspace.FOLLOWED);
    standby = new ResumedStandby(cluster, operator, history, ofStandby);
    load.addUnpaced(operator, STANDBY_PAUSE, standby);
  }

  Breaks breaks() {
    return breaks;
  }

  /// Waits for the remaining breaks, and asks for the cut-over.
  void finish(Nemesis nemesis) {
    breaks.finish();
    nemesis.await("the last break", () -> this, _ -> breaks.isFinished());
    Log.info("the breaks are over");
    standby.requestCutOver();
  }

  /// Checks the keyspace's data as it was restored to `ts`.
  void assertRestored(Map<String, String> data, long ts) {
    history.assertEffects(data, ts);
  }

  /// @param data that at `ts`, after the load
  void assertWrongResultsAreRejected(Map<String, String> data, long ts) {
    history.assertWrongResultsAreRejected(data, ts);
    writes.assertWrongResultsAreRejected();
  }

  @Override
  public String toString() {
    return breaks + "\n" + standby;
  }

  /// Call it after the last step.
  @Override
  public void close() {
    try (standby) {
      candidates.forEach(Candidate::close);
    }
  }
}
