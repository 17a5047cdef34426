package dev.cairn.sim.fault;

import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.runtime.Chance;
import dev.cairn.sim.runtime.SimNetwork.Link;
import dev.cairn.sim.trace.TraceEvent.Kind;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/// Injects the faults of a plan, each kind at its own rate, until the fault phase ends.
///
/// Used on the simulation thread only.
public final class Nemesis {
  private final Scene scene;
  private final FaultPlan plan;
  private final long untilNanos;
  private final ClusterFaults whole;
  private final IoHang ioHang;
  private final Map<FaultKind, Runnable> faults = new EnumMap<>(FaultKind.class);

  /// @param untilNanos the virtual time at which faults stop
  public Nemesis(SimulatedCluster cluster, Chance chance, FaultPlan plan, long untilNanos) {
    this.scene = new Scene(cluster, chance);
    this.plan = plan;
    this.untilNanos = untilNanos;
    var processes = new ProcessFaults(scene);
    var network = new NetworkFaults(scene);

    var clocks = new ClockFaults(scene);
    this.whole = new ClusterFaults(scene);
    this.ioHang = new IoHang(scene, whole, plan.checksHangLiveness(), untilNanos);
    var disks = new DiskFaults(scene, whole::canLoseOne);
    for (var kind : FaultKind.values()) {
      faults.put(kind, fault(kind, processes, network, disks, clocks, whole));
    }
  }

  private Runnable fault(
      FaultKind kind,
      ProcessFaults processes,
      NetworkFaults network,
      DiskFaults disks,
      ClockFaults clocks,
      ClusterFaults whole) {
    return switch (kind) {
      case KILL -> processes::kill;
      case POWER -> processes::power;
      case RESTART -> processes::restart;
      case PD_KILL -> processes::killPd;
      case PAUSE -> processes::pause;
      case STALL -> processes::stall;
      case PARTITION -> network::partition;
      case ONE_WAY -> network::oneWay;
      case PARTIAL -> network::partial;
      case LOSS -> network::loss;
      case DUPLICATE -> network::duplicate;
      case REORDER -> network::reorder;
      case SLOW_LINK -> network::slow;
      case SLOW_DISK -> disks::slow;
      case SLOW_READ -> disks::slowReads;
      case HUNG_DISK -> disks::hang;
      case IO_HANG -> ioHang::begin;
      case FAILED_SYNC -> disks::fail;
      case FULL_DISK -> disks::fill;
      case BIT_FLIP -> disks::flip;
      case LYING_DISK -> disks::lie;
      case DRIFT -> clocks::drift;
      case LEAP -> clocks::leap;
      case WALL_CLOCK -> clocks::setWall;
      case TRANSFER -> whole::transfer;
      case SPLIT -> whole::split;
      case MERGE -> whole::merge;
      case SCATTER -> whole::scatter;
      case MEMBERSHIP -> whole::changeMembers;
      case REPLICAS -> whole::changeReplicas;
      case OFFLINE -> whole::takeOffline;
      case WIPE -> whole::wipe;
      case CHECKSUM -> whole::takeChecksum;
      case PD_MEMBER -> whole::replacePd;
      case PD_POWER -> processes::cutPdPower;
      case PD_CUT -> network::cutPd;
      case SHUFFLE -> whole::shuffle;
      case SPLIT_WISH -> whole::wishSplit;
    };
  }

  /// Schedules the first fault of each kind.
  public void start() {
    plan.kinds().forEach(this::next);
  }

  private void next(FaultKind kind) {
    long mean = plan.meanNanos().getOrDefault(kind, 0L);
    scene.after(
        scene.chance().between(1, 2 * mean),
        () -> {
          if (scene.cluster().world().now() < untilNanos) {
            Objects.requireNonNull(faults.get(kind)).run();
            next(kind);
          }
        });
  }

  /// Heals all faults except flipped bits, and restarts dead processes.
  public void mendAll() {
    var cluster = scene.cluster();
    cluster.trace().event("", Kind.HEAL, 0, 0, "everything");
    cluster.network().all().forEach(Link::heal);
    for (var node : cluster.stores()) {
      var machine = node.machine();
      machine.disk().health().heal();
      machine.stall(0, 1);
      machine.drift(1);
      var process = node.process();
      if (process != null) {
        process.resume();
        process.killAfter(Long.MAX_VALUE, () -> {});
      }
      if (!node.runs()) {
        cluster.restartSoon(node);
      }
    }
    for (var pd : cluster.pd().members()) {
      pd.machine().disk().health().heal();
      pd.machine().drift(1);
      var process = pd.process();
      if (process != null) {
        process.resume();
        process.killAfter(Long.MAX_VALUE, () -> {});
      } else {
        pd.start();
      }
    }
    whole.restoreReplicas();
    whole.stopShuffling();
  }
}
