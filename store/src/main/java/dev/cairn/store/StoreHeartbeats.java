package dev.cairn.store;

import dev.cairn.base.env.Clock;
import dev.cairn.multiraft.MultiRaft;
import dev.cairn.store.health.DiskState;
import dev.cairn.store.report.Placement;
import dev.cairn.store.report.StoreReport;
import dev.cairn.store.snapshot.SnapshotTraffic;
import java.time.Duration;

/// Sends the store's heartbeats to PD: periodically, and at once when the slow score crosses a
/// level that PD acts on. It never touches the disk, and reports the space last measured.
///
/// Thread: the health loop; [#onSpace] and [#report] from any.
final class StoreHeartbeats {
  /// Sizes in bytes.
  ///
  /// @param low whether less than the reserve is available
  record Space(long total, long available, long used, boolean low) {}

  private final long store;
  private final Clock clock;
  private final Placement placement;
  private final Duration interval;
  private final MultiRaft multiRaft;
  private final SnapshotTraffic snapshots;
  private final long startedMillis;
  private volatile Space space = new Space(0, 0, 0, false);
  private volatile int slowScore = 1;
  private long dueNanos;

  StoreHeartbeats(
      Store.Parts parts, Duration interval, MultiRaft multiRaft, SnapshotTraffic snapshots) {
    this.store = parts.id();
    this.clock = parts.env().clock();
    this.placement = parts.placement();
    this.interval = interval;
    this.multiRaft = multiRaft;
    this.snapshots = snapshots;
    this.startedMillis = clock.wallMillis();
    this.dueNanos = clock.monotonicNanos();
  }

  void onSpace(Space measured) {
    space = measured;
  }

  void onSample(DiskState disk) {
    boolean changed = level(disk.score()) != level(slowScore);
    slowScore = disk.score();
    long now = clock.monotonicNanos();
    if (changed || now - dueNanos >= 0) {
      dueNanos = now + interval.toNanos();
      placement.storeHeartbeat(report());
    }
  }

  private static int level(int score) {
    if (score < DiskState.SLOW_SCORE) {
      return score < DiskState.SUSPECT_SCORE ? 0 : 1;
    }
    return score < DiskState.MAX_SCORE ? 2 : 3;
  }

  StoreReport report() {
    var last = space;
    return new StoreReport(
        store,
        multiRaft.size(),
        last.total(),
        last.available(),
        last.used(),
        snapshots.sending(),
        0,
        snapshots.installing(),
        startedMillis,
        last.low(),
        multiRaft.times().takeMeanCommit(),
        slowScore);
  }
}
