package dev.cairn.store.peer;

import java.time.Duration;
import java.util.function.Supplier;

/// How a peer behaves over time.
///
/// @param tick the interval between two ticks
/// @param lease how long a leader may read alone after a round, see
///   [dev.cairn.multiraft.group.Lease]
/// @param readTimeout after how long a read that no quorum answered is refused
/// @param regionHeartbeat how often a leader reports to PD when nothing changes, and a peer that
///   knows that it was removed asks PD whether it may go
/// @param maxLeaderMissing after how long without a leader a peer asks PD whether it still belongs
/// @param maxPeerDown after how long of silence a peer is reported as down
/// @param logTrim how often the log is looked at for entries to drop
/// @param logTrimEntries how many entries must be droppable before they are
/// @param logBytesMax above this, entries are dropped even if a slow peer still needs them (it gets
///   a snapshot), and the engine is asked to flush
/// @param entryBytesMax the largest write
/// @param rightDerive whether the last part of a Region that is divided keeps its id, else the
///   first
/// @param split when a Region is divided because of its size; may change at any time
/// @param bucketBytes how large the buckets of a Region shall be, 0 for none; see
///   [dev.cairn.store.report.RegionBuckets]
/// @param encodedKeys whether Regions may begin at encoded keys only
public record PeerConfig(
    Duration tick,
    Duration lease,
    Duration readTimeout,
    Duration regionHeartbeat,
    Duration maxLeaderMissing,
    Duration maxPeerDown,
    Duration logTrim,
    long logTrimEntries,
    long logBytesMax,
    long entryBytesMax,
    boolean rightDerive,
    Supplier<SplitLimits> split,
    long bucketBytes,
    boolean encodedKeys) {
  /// How many ticks fit into a duration, at least one.
  public int ticks(Duration duration) {
    return (int) Math.max(1, duration.toNanos() / tick.toNanos());
  }
}
