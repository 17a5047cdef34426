package dev.cairn.server.admission;

import dev.cairn.engine.replicated.TimeDetails;
import java.time.Duration;

/// Names the resource that admitted requests wait for. Thread-safe.
///
/// A lack of CPU delays every stage of a write. If writes are slow, but the disk is fast and they
/// are applied as soon as they commit, they wait for followers.
public final class BottleneckEstimator {
  /// Less than this is no sign of a queue.
  private static final Duration WAIT_MIN = Duration.ofMillis(5);

  /// A write waits for about two syncs at the leader, and as many at a follower.
  private static final int SYNCS_PER_WRITE = 4;

  private static final double APPLY_SHARE_MIN = 0.05;
  private static final long SAMPLE_INTERVAL_NANOS = 10_000_000;
  private static final int SMOOTHING = 8;

  private final DiskLoad disk;
  private volatile long sampledNanos;
  private volatile double applyShare;

  /// The state of the store's disks.
  public interface DiskLoad {
    /// Disks that are never the bottleneck.
    DiskLoad NONE = latency -> false;

    /// Whether compactions are behind, or a disk operation takes at least `latency`.
    boolean isBehind(Duration latency);
  }

  BottleneckEstimator(DiskLoad disk, long now) {
    this.disk = disk;
    this.sampledNanos = now - SAMPLE_INTERVAL_NANOS;
  }

  void onWriteServed(TimeDetails stages, long now) {
    if (now - sampledNanos >= SAMPLE_INTERVAL_NANOS) {
      sample(stages, now);
    }
  }

  private synchronized void sample(TimeDetails stages, long now) {
    double share = stages.applyShare(now);
    if (share > 0) {
      sampledNanos = now;
      applyShare += (share - applyShare) / SMOOTHING;
    }
  }

  Bottleneck ofWrites(Duration latency) {
    var local = ofReads(latency);
    return local == Bottleneck.CPU && applyShare < APPLY_SHARE_MIN ? Bottleneck.REPLICATION : local;
  }

  Bottleneck ofReads(Duration latency) {
    if (disk.isBehind(latency.dividedBy(SYNCS_PER_WRITE).plus(WAIT_MIN))) {
      return Bottleneck.DISK;
    }
    return latency.compareTo(WAIT_MIN) < 0 ? Bottleneck.UNKNOWN : Bottleneck.CPU;
  }
}
