package dev.cairn.store.heartbeat;

import dev.cairn.base.env.Clock;
import dev.cairn.multiraft.MultiRaft;
import dev.cairn.multiraft.transport.StoreStatus.Phase;
import dev.cairn.store.corruption.DamagedRegions;
import dev.cairn.store.health.DiskState;
import dev.cairn.store.health.StoreHealth;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.pd.PdGateway;
import dev.cairn.store.pd.StoreReport;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.peer.RegionMap;
import java.time.Duration;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;

/// Sends the store's heartbeats to PD: periodically, and at once when the slow score crosses a
/// level that PD acts on, a corrupt file is found or removed, or the store's phase changes. It
/// never touches the disk, and reports the space last measured.
///
/// Thread: the health loop; [#onSpace] and [#report] from any.
public final class StoreHeartbeatReporter {
  /// Sizes in bytes.
  ///
  /// @param low whether less than the reserve is available
  public record Space(long total, long available, long used, boolean low) {}

  private final long store;
  private final Clock clock;
  private final PdGateway pd;
  private final Duration interval;
  private final MultiRaft<PeerMessage, ApplyResult> multiRaft;
  private final IntSupplier sendingSnapshots;
  private final IntSupplier applyingSnapshots;
  private final DamagedRegions damaged;
  private final RegionMap regions;
  private final StoreHealth health;
  private final StoreFlowTracker flowTracker = new StoreFlowTracker();
  private final long startedMillis;
  private volatile Space space = new Space(0, 0, 0, false);
  private volatile int slowScore = 1;
  private long dueNanos;
  private int corruptFiles;
  private Phase phase = Phase.CATCHING_UP;

  public StoreHeartbeatReporter(
      PeerServices services,
      Duration interval,
      IntSupplier sendingSnapshots,
      IntSupplier applyingSnapshots,
      DamagedRegions damaged) {
    this.damaged = damaged;
    this.store = services.store();
    this.clock = services.clock();
    this.pd = services.pd();
    this.regions = services.regions();
    this.health = services.health();
    this.interval = interval;
    this.multiRaft = services.multiRaft();
    this.sendingSnapshots = sendingSnapshots;
    this.applyingSnapshots = applyingSnapshots;
    this.startedMillis = clock.wallMillis();
    this.dueNanos = clock.monotonicNanos();
  }

  public void onSpace(Space measured) {
    space = measured;
  }

  /// The space last measured. Any thread.
  public Space space() {
    return space;
  }

  public void onSample(DiskState disk) {
    boolean changed =
        level(disk.score()) != level(slowScore)
            || damaged.fileCount() != corruptFiles
            || health.phase() != phase;
    phase = health.phase();
    corruptFiles = damaged.fileCount();
    slowScore = disk.score();
    long now = clock.monotonicNanos();
    if (changed || now - dueNanos >= 0) {
      dueNanos = now + interval.toNanos();
      pd.storeHeartbeat(report());
    }
  }

  private static int level(int score) {
    if (score < DiskState.SLOW_SCORE) {
      return score < DiskState.SUSPECT_SCORE ? 0 : 1;
    }
    return score < DiskState.MAX_SCORE ? 2 : 3;
  }

  public StoreReport report() {
    var last = space;
    return new StoreReport(
        store,
        multiRaft.size(),
        last.total(),
        last.available(),
        last.used(),
        sendingSnapshots.getAsInt(),
        0,
        applyingSnapshots.getAsInt(),
        startedMillis,
        last.low() || damaged.fileCount() > 0 || health.phase() == Phase.CATCHING_UP,
        health.phase() == Phase.STOPPING,
        multiRaft.metrics().takeMeanCommitDuration(),
        slowScore,
        damaged.ids(),
        flowTracker.take(flowCounters()));
  }

  private Set<StoreFlowTracker.Counters> flowCounters() {
    return regions.all().stream()
        .map(peer ->
            new StoreFlowTracker.Counters(peer.region().id(), peer.load(), peer.writeLoad()))
        .collect(Collectors.toSet());
  }
}
