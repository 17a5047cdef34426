package dev.cairn.pd.service.tso;

import dev.cairn.base.env.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds the cluster's wall time, which the stores use for TTLs: the median of their clocks.
///
/// Timestamps cannot serve for that, because they follow one clock forward and never come back.
/// PD's clock only breaks ties, since it often shares a host with a store:
///
/// | stores that report | further votes |
/// |---|---|
/// | an odd number, at least three | none |
/// | an even number | PD's clock |
/// | one | PD's clock, and the time that the store continued, which shows whose clock jumped |
///
/// A single store that is starting has no such time. PD's clock then wins, unless it alone is
/// behind the timestamps.
///
/// One per term of a PD leader. Thread-safe.
public final class ClockVotes {
  /// The time within which all running stores report to a new leader.
  private static final Duration SETTLING_TIME = Duration.ofSeconds(10);

  private static final Duration VOTE_LIFE_TIME = Duration.ofMinutes(1);

  /// A median this close to PD's clock is replaced by it, which is free of the reports' delays.
  private static final long TOLERANCE_MILLIS = 2_000;

  private final Clock clock;
  private final Clock tsoClock;
  private final long startMillis;
  private final Map<Long, Vote> votes = new HashMap<>();

  /// The last time that a store with an id was given.
  private @Nullable Vote lastResult;

  /// @param receivedMillis in monotonic time
  private record Vote(long wallMillis, long receivedMillis) {}

  /// `clock` is the system's, and `tsoClock` the one that the timestamps follow.
  public ClockVotes(Clock clock, Clock tsoClock) {
    this.clock = clock;
    this.tsoClock = tsoClock;
    this.startMillis = clock.monotonicMillis();
  }

  /// Whether some running stores may not have reported yet.
  public boolean isProvisional() {
    return clock.monotonicMillis() - startMillis < SETTLING_TIME.toMillis();
  }

  /// Records a store's clock and returns the cluster's time. All times are Unix ms.
  ///
  /// @param store 0 for a store without an id, whose clock counts only in this call
  /// @param continuedMillis the store's estimate of the cluster's time, or 0 if it has none
  public synchronized long vote(long store, long wallMillis, long continuedMillis) {
    long own = clock.wallMillis();
    long now = clock.monotonicMillis();
    votes.values().removeIf(vote -> now - vote.receivedMillis() > VOTE_LIFE_TIME.toMillis());
    votes.put(store, new Vote(wallMillis, now));
    var times = new ArrayList<Long>();
    votes.values().forEach(vote -> times.add(vote.wallMillis() + now - vote.receivedMillis()));
    votes.remove(0L);
    if (times.size() == 1) {
      times.addAll(
          List.of(own, continuedMillis == 0 ? likelier(own, wallMillis) : continuedMillis));
    } else if (times.size() % 2 == 0) {
      times.add(own);
    }
    times.sort(null);
    long median = times.get(times.size() / 2);
    long result = Math.abs(median - own) <= TOLERANCE_MILLIS ? own : median;
    if (store != 0) {
      lastResult = new Vote(result, now);
    }
    return result;
  }

  /// The time that the stores follow, in Unix ms; 0 if none has reported.
  public synchronized long clusterMillis() {
    return lastResult == null
        ? 0
        : lastResult.wallMillis() + clock.monotonicMillis() - lastResult.receivedMillis();
  }

  /// Whether the store's clock counts.
  public synchronized boolean hasVoted(long store) {
    return votes.containsKey(store);
  }

  private long likelier(long ownMillis, long storeMillis) {
    long passed = tsoClock.wallMillis() - TsoClock.SKEW_MAX.toMillis();
    return ownMillis < passed && storeMillis >= passed ? storeMillis : ownMillis;
  }
}
