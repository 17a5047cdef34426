package dev.cairn.store.config;

import static dev.cairn.base.config.Online.Effect.AT_ONCE;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigChecks;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.Default;
import dev.cairn.base.config.Online;
import java.time.Duration;

/// The `[raftstore]` section: Raft timing, log GC, heartbeats and threads.
///
/// @param raftBaseTickInterval Length of one Raft tick.
/// @param raftHeartbeatTicks Ticks between a leader's heartbeats. At least 1.
/// @param raftElectionTimeoutTicks Ticks without a leader before an election starts, randomized up
///   to twice this. Greater than `raft-heartbeat-ticks`.
/// @param raftStoreMaxLeaderLease How long a leader serves reads locally after a quorum
///   acknowledged it. Shorter than the election timeout less one tick, and best half as long again
///   as the heartbeat interval. The Regions of a crashed store wait this long for new leaders.
/// @param raftMaxSizePerMsg Maximum size of the entries in one append message.
/// @param raftMaxInflightMsgs Maximum number of unacknowledged append messages to one follower.
/// @param raftEntryMaxSize Maximum size of one Raft entry, and so of one write. Not 0.
/// @param raftLogGcTickInterval Interval between checks for Raft log entries to truncate.
/// @param raftLogGcThreshold Minimum number of entries that one truncation removes, unless fewer
///   take a sixteenth of `raft-log-gc-size-limit`.
/// @param raftLogGcSizeLimit Size of a Region's Raft log above which it is truncated even if a slow
///   follower then needs a snapshot.
/// @param pdHeartbeatTickInterval Interval between the heartbeats that an unchanged Region sends to
///   PD.
/// @param pdStoreHeartbeatTickInterval Interval between store heartbeats to PD.
/// @param maxLeaderMissingDuration Time without a leader after which a peer asks PD whether it is
///   stale.
/// @param maxPeerDownDuration Time without a response after which the leader reports a peer to PD
///   as down.
/// @param readTimeout Time after which a read that no quorum has confirmed is rejected.
/// @param storePoolSize Number of threads that drive the Raft groups. At least 1. Grows with the
///   machine.
/// @param applyPoolSize Number of threads that apply committed entries. At least 1. Grows with the
///   machine.
/// @param notifyCapacity Maximum number of requests queued for one Region. At least 1.
/// @param rightDeriveWhenSplit Whether the rightmost Region of a split keeps the original id; if
///   false, the leftmost does.
/// @param splitRegionCheckTickInterval Interval between checks whether a Region is large enough to
///   split.
/// @param regionSizeRefreshInterval Time after which a Region's size is measured again even if
///   little was written.
/// @param flushInterval Maximum time before written data is flushed from the memtables, which lets
///   the Raft log be truncated.
/// @param hibernateRegions Whether idle Regions hibernate, which stops their Raft ticks and
///   heartbeats.
/// @param capacity Disk space that the store may use. It reports this size to PD and rejects writes
///   near it, as on a full disk. 0 means the whole disk.
/// @param regionSplitCheckDiff Bytes written to a Region after which its size is checked again. 0
///   means a sixteenth of `coprocessor.region-split-size`.
/// @param proposalPauseMax How long writes may wait to be proposed together while the store's
///   threads wait for a core. 0 turns this off; at most 100ms.
public record RaftstoreSettings(
    @Default("250ms") Duration raftBaseTickInterval,
    @Default("2") int raftHeartbeatTicks,
    @Default("10") int raftElectionTimeoutTicks,
    @Default("800ms") Duration raftStoreMaxLeaderLease,
    @Default("1MiB") ByteSize raftMaxSizePerMsg,
    @Default("256") int raftMaxInflightMsgs,
    @Default("8MiB") ByteSize raftEntryMaxSize,
    @Default("3s") Duration raftLogGcTickInterval,
    @Default("10000") long raftLogGcThreshold,
    @Default("192MiB") ByteSize raftLogGcSizeLimit,
    @Default("1m") Duration pdHeartbeatTickInterval,
    @Default("3s") Duration pdStoreHeartbeatTickInterval,
    @Default("1m") Duration maxLeaderMissingDuration,
    @Default("5m") Duration maxPeerDownDuration,
    @Default("3s") Duration readTimeout,
    @Default("1") int storePoolSize,
    @Default("1") int applyPoolSize,
    @Default("40960") int notifyCapacity,
    @Default("true") boolean rightDeriveWhenSplit,
    @Default("10s") @Online(AT_ONCE) Duration splitRegionCheckTickInterval,
    @Default("10m") @Online(AT_ONCE) Duration regionSizeRefreshInterval,
    @Default("10m") Duration flushInterval,
    @Default("true") boolean hibernateRegions,
    @Default("0B") ByteSize capacity,
    @Default("0B") @Online(AT_ONCE) ByteSize regionSplitCheckDiff,
    @Default("30ms") Duration proposalPauseMax) {
  /// Replaces a crashed leader within seconds.
  public static final RaftstoreSettings DEFAULT = ConfigRecords.defaults(RaftstoreSettings.class);

  public RaftstoreSettings {
    ConfigChecks.requireAtLeastOne("store-pool-size", storePoolSize);
    ConfigChecks.requireAtLeastOne("apply-pool-size", applyPoolSize);
    ConfigChecks.requireAtLeastOne("notify-capacity", notifyCapacity);
    ConfigChecks.requireAtLeastOne("raft-heartbeat-ticks", raftHeartbeatTicks);
    ConfigChecks.requireNonZero("raft-entry-max-size", raftEntryMaxSize);
    if (raftElectionTimeoutTicks <= raftHeartbeatTicks) {
      throw new IllegalArgumentException(
          "raft-election-timeout-ticks must be greater than raft-heartbeat-ticks");
    }
    // One tick less, because a voter's first tick may come right after the leader's message.
    // Uses nanoseconds because multiplying a Duration adds 40 ms to a store's start.
    long leaseNanosPerTick = raftStoreMaxLeaderLease.toNanos() / (raftElectionTimeoutTicks - 1);
    if (leaseNanosPerTick >= raftBaseTickInterval.toNanos()) {
      throw new IllegalArgumentException(
          "raft-store-max-leader-lease must be shorter than an election timeout ("
              + raftBaseTickInterval.multipliedBy(raftElectionTimeoutTicks).toMillis()
              + " ms less one tick), or two leaders could serve reads");
    }
    if (proposalPauseMax.compareTo(Duration.ofMillis(100)) > 0) {
      throw new IllegalArgumentException("proposal-pause-max must be at most 100ms");
    }
  }

  /// Converts a duration to Raft ticks, at least one.
  public int ticks(Duration duration) {
    return (int) Math.max(1, duration.toNanos() / raftBaseTickInterval.toNanos());
  }

  /// `region-split-check-diff` in bytes, with its default resolved. At least 1.
  public long splitCheckDiffBytes(CoprocessorSettings coprocessor) {
    long configured = regionSplitCheckDiff.bytes();
    return configured != 0 ? configured : Math.max(1, coprocessor.regionSplitSize().bytes() / 16);
  }
}
