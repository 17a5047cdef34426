package dev.cairn.store.peer;

import java.time.Duration;
import java.util.function.Supplier;

/// The timeouts and limits of a peer.
///
/// @param tick the Raft tick interval
/// @param lease the length of the leader lease, see [dev.cairn.multiraft.group.Lease]
/// @param readTimeout how long a read index request waits for a quorum
/// @param regionHeartbeat how often a leader reports an unchanged Region to PD, and how often a
///   removed peer asks PD whether it may be destroyed
/// @param maxLeaderMissing the time without a leader after which a peer asks PD whether it is stale
/// @param maxPeerDown the time without a message after which a peer is reported as down
/// @param logCompactInterval the interval between Raft log compaction checks
/// @param logCompactThreshold the minimum number of entries worth compacting
/// @param logBytesMax above this log size, the engine is flushed and entries are compacted even if
///   a lagging peer then needs a snapshot
/// @param entryBytesMax the maximum size of a log entry
/// @param rightDerive whether the last part of a split keeps the Region's id, rather than the first
/// @param split the thresholds of size-based splits; may change at any time
/// @param bucketBytes the target bucket size, or 0 for no buckets; see
///   [dev.cairn.store.pd.RegionBuckets]
/// @param encodedKeys whether Region boundaries must be encoded keys
public record PeerConfig(
    Duration tick,
    Duration lease,
    Duration readTimeout,
    Duration regionHeartbeat,
    Duration maxLeaderMissing,
    Duration maxPeerDown,
    Duration logCompactInterval,
    long logCompactThreshold,
    long logBytesMax,
    long entryBytesMax,
    boolean rightDerive,
    Supplier<SplitLimits> split,
    long bucketBytes,
    boolean encodedKeys) {
  /// How long other stores may take to apply a split that the leader's store has applied.
  public static final int SPLIT_WAIT_TICKS = 8;

  /// How many entries a peer may lack when its Region becomes the source of a merge.
  public static final int MERGE_TAIL_ENTRIES_MAX = 1024;

  /// The same in bytes. All stores must agree on both, because followers keep that much of the log.
  public static final long MERGE_TAIL_BYTES_MAX = 4L << 20;

  /// Converts a duration to ticks, at least one.
  public int ticks(Duration duration) {
    return (int) Math.max(1, duration.toNanos() / tick.toNanos());
  }
}
