package dev.cairn.dashboard.history;

import dev.cairn.dashboard.history.Recovery.Cause;
import dev.cairn.dashboard.history.Recovery.State;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/// Follows the Regions of a failed or evicted store until they have another leader. Most have one
/// before PD declares the store failed, so recent elections are kept and matched afterwards.
///
/// Thread: the history loop.
final class RecoveryRecorder {
  private static final int PER_CAUSE_MAX = 500;
  private static final int OPEN_MAX = 2_000;
  private static final int RECENT_MAX = 32_768;
  private static final long RECENT_MILLIS = Duration.ofMinutes(1).toMillis();
  private static final int ELECTION_BYTES = 56;
  private static final int OPEN_BYTES = 144;
  static final long HEAP_BYTES_MAX =
      (long) RECENT_MAX * ELECTION_BYTES + (long) OPEN_MAX * OPEN_BYTES;

  private final History history;
  private final PlacementDriver driver;
  private final Deque<Election> recent = new ArrayDeque<>();
  private final Map<Long, Recovery> openByRegion = new HashMap<>();

  /// Continues the recoveries that the previous leader left open.
  RecoveryRecorder(History history, PlacementDriver driver) {
    this.history = history;
    this.driver = driver;
    for (var recovery :
        history.between(HistoryTable.RECOVERIES, Recovery.class, 0, Long.MAX_VALUE)) {
      if (recovery.isOpen()) {
        openByRegion.put(recovery.region(), recovery);
      }
    }
  }

  void record(Election election) {
    var open = openByRegion.get(election.region());
    if (open == null) {
      recent.addLast(election);
      if (recent.size() > RECENT_MAX) {
        recent.removeFirst();
      }
    } else if (election.to() != open.from() || open.cause() == Cause.STORE_FAILURE) {
      put(open.recovered(election.to(), election.time()));
    }
  }

  /// Starts a recovery for each Region that `store` led at time `since`. Returns the number of
  /// Regions that were left out because of the limits.
  int start(long store, Cause cause, long since) {
    var elected = takeElections(store, since);
    var led = driver.regionsLedBy(store, PER_CAUSE_MAX);
    int omitted = Math.max(0, driver.storeTotals(store).leaders() - led.size());
    int room = PER_CAUSE_MAX;
    for (long region : led) {
      if (openByRegion.containsKey(region) || elected.containsKey(region)) {
        continue;
      }
      if (openByRegion.size() < OPEN_MAX) {
        put(new Recovery(since, region, store, 0, cause, State.WAITING, 0));
        room--;
      } else {
        omitted++;
      }
    }
    elected.values().stream()
        .limit(room)
        .map(won ->
            new Recovery(since, won.region(), store, won.to(), cause, State.RECOVERED, won.time()))
        .forEach(this::put);
    return omitted + Math.max(0, elected.size() - room);
  }

  /// Starts a recovery for each Region whose leader is on a working store, but has lost its
  /// majority at time `since`. Returns the number of Regions that were left out.
  int startWithoutQuorum(LongPredicate hasFailed, long since) {
    int started = 0;
    int omitted = 0;
    for (var info : driver.allRegions()) {
      var leader = info.leader();
      if (leader == null
          || hasFailed.test(leader.store())
          || info.region().hasQuorumWithout(hasFailed)
          || openByRegion.containsKey(info.id())) {
        continue;
      }
      if (started < PER_CAUSE_MAX && openByRegion.size() < OPEN_MAX) {
        put(
            new Recovery(
                since, info.id(), leader.store(), 0, Cause.STORE_FAILURE, State.NO_QUORUM, 0));
        started++;
      } else {
        omitted++;
      }
    }
    return omitted;
  }

  /// Removes and returns each Region's first election after `store` led it.
  private Map<Long, Election> takeElections(long store, long since) {
    Predicate<Election> matches = election -> election.from() == store && election.time() >= since;
    var byRegion = new LinkedHashMap<Long, Election>();
    recent.stream().filter(matches).forEach(won -> byRegion.putIfAbsent(won.region(), won));
    recent.removeIf(matches);
    return byRegion;
  }

  /// Updates the open recoveries from the Region cache. `causeLasts` tells whether a recovery's
  /// store is still failed or evicted.
  void check(long now, Predicate<Recovery> causeLasts) {
    while (!recent.isEmpty() && now - recent.getFirst().time() > RECENT_MILLIS) {
      recent.removeFirst();
    }
    for (var open : List.copyOf(openByRegion.values())) {
      var next = current(open, now, causeLasts.test(open));
      if (!next.equals(open)) {
        put(next);
      }
    }
  }

  private Recovery current(Recovery open, long now, boolean causeLasts) {
    var region = driver.region(open.region());
    if (region == null) {
      return open.with(State.CANCELLED);
    }
    var leader = region.leader();
    if (leader == null) {
      // This PD has just become the leader, and the Region has not reported yet.
      return open;
    }
    if (leader.store() != open.from()) {
      return open.recovered(leader.store(), now);
    }
    if (driver.withCurrentLiveness(region).leader() == null) {
      return open.with(State.NO_QUORUM);
    }
    return open.with(causeLasts ? State.WAITING : State.CANCELLED);
  }

  private void put(Recovery recovery) {
    history.put(HistoryTable.RECOVERIES, recovery);
    if (recovery.isOpen()) {
      openByRegion.put(recovery.region(), recovery);
    } else {
      openByRegion.remove(recovery.region());
    }
  }

  long heapBytes() {
    return (long) recent.size() * ELECTION_BYTES + (long) openByRegion.size() * OPEN_BYTES;
  }
}
