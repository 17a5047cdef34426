package dev.cairn.store.replication;

import dev.cairn.engine.replicated.Region;
import java.time.Duration;
import java.util.function.LongUnaryOperator;

/// Holds back the commits of one leader until two zones have the entries.
///
/// It measures how long a second zone takes to reach a checkpoint, the quorum's index at some tick.
/// The Region falls back when that exceeds the timeout, and returns when it is within half of it.
///
/// Thread: the peer's poller.
public final class ZoneCommitRule {
  private final long regionId;
  private final SemiSync semiSync;
  private long quorumIndex;
  private long twoZoneIndex;
  private long checkpoint;
  private long waitedNanos;
  private boolean fallback;

  /// Starts without fallback.
  public ZoneCommitRule(long regionId, SemiSync semiSync) {
    this.regionId = regionId;
    this.semiSync = semiSync;
  }

  /// See [dev.cairn.raft.RaftPolicy#commitLimit].
  public long commitLimit(Region region, long index, LongUnaryOperator match) {
    if (!semiSync.isEnabled()) {
      return index;
    }
    quorumIndex = index;
    twoZoneIndex = twoZoneIndex(region, match);
    return fallback ? index : twoZoneIndex;
  }

  /// The highest index that is durable in two zones. Learners count.
  private long twoZoneIndex(Region region, LongUnaryOperator match) {
    long highest = 0;
    for (var first : region.peers()) {
      String zone = semiSync.zone(first.store());
      for (var second : region.peers()) {
        if (!zone.isEmpty() && zone.compareTo(semiSync.zone(second.store())) < 0) {
          highest =
              Math.max(
                  highest, Math.min(match.applyAsLong(first.id()), match.applyAsLong(second.id())));
        }
      }
    }
    return highest;
  }

  /// Advances the leader's wait by one tick of the given length.
  public void tick(Region region, Duration tick) {
    if (!semiSync.isEnabled()) {
      reset();
    } else if (twoZoneIndex >= checkpoint) {
      if (waitedNanos <= semiSync.timeout().toNanos() / 2) {
        endFallback();
      }
      checkpoint = quorumIndex;
      waitedNanos = 0;
    } else {
      waitedNanos += tick.toNanos();
      if (!fallback
          && (waitedNanos >= semiSync.timeout().toNanos()
              || !semiSync.mayReachSecondZone(region))) {
        fallback = true;
        semiSync.onFallback(regionId);
      }
    }
  }

  /// Resets all state, as when the leader steps down.
  public void reset() {
    endFallback();
    quorumIndex = 0;
    twoZoneIndex = 0;
    checkpoint = 0;
    waitedNanos = 0;
  }

  private void endFallback() {
    if (fallback) {
      fallback = false;
      semiSync.onFallbackEnded(regionId);
    }
  }
}
