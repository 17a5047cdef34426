package dev.cairn.sim.fault;

import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.runtime.SeededRandom;
import dev.cairn.sim.runtime.SimNetwork.Link;
import dev.cairn.sim.trace.TraceEvent.Kind;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/// Injects the faults of a plan, each kind at its own rate, until the fault phase ends.
///
/// Used on the simulation thread only.
public final class Nemesis {
  private final FaultContext context;
  private final FaultPlan plan;
  private final long untilNanos;
  private final ClusterFaults clusterFaults;
  private final IoHangFault ioHang;
  private final Map<FaultKind, Runnable> faults = new EnumMap<>(FaultKind.class);

  /// @param untilNanos the virtual time at which faults stop
  public Nemesis(SimulatedCluster cluster, SeededRandom random, FaultPlan plan, long untilNanos) {
    this.context = new FaultContext(cluster, random);
    this.plan = plan;
    this.untilNanos = untilNanos;
    var processes = new ProcessFaults(context);
    var network = new NetworkFaults(context);

    var clocks = new ClockFaults(context);
    this.clusterFaults = new ClusterFaults(context);
    this.ioHang = new IoHangFault(context, clusterFaults, plan.checksHangLiveness(), untilNanos);
    var disks = new DiskFaults(context, clusterFaults::canLoseOneStore);
    for (var kind : FaultKind.values()) {
      faults.put(kind, injectorFor(kind, processes, network, disks, clocks, clusterFaults));
    }
  }

  private Runnable injectorFor(
      FaultKind kind,
      ProcessFaults processes,
      NetworkFaults network,
      DiskFaults disks,
      ClockFaults clocks,
      ClusterFaults clusterFaults) {
    return switch (kind) {
      case KILL -> processes::kill;
      case POWER -> processes::cutPower;
      case RESTART -> processes::restart;
      case PD_KILL -> processes::killPd;
      case PAUSE -> processes::pause;
      case STALL -> processes::stall;
      case PARTITION -> network::partition;
      case ONE_WAY -> network::cutOneWay;
      case PARTIAL -> network::cutStorePair;
      case RESET -> network::resetConnections;
      case LOSS -> network::dropMessages;
      case DUPLICATE -> network::duplicate;
      case REORDER -> network::reorder;
      case SLOW_LINK -> network::delayMessages;
      case SLOW_DISK -> disks::slowSyncs;
      case SLOW_READ -> disks::slowReads;
      case HUNG_DISK -> disks::hangSyncs;
      case IO_HANG -> ioHang::inject;
      case FAILED_SYNC -> disks::failSyncs;
      case FULL_DISK -> disks::fill;
      case BIT_FLIP -> disks::flipBit;
      case LYING_DISK -> disks::ignoreSyncs;
      case DRIFT -> clocks::drift;
      case LEAP -> clocks::jumpMonotonicClock;
      case WALL_CLOCK -> clocks::shiftWallClock;
      case TRANSFER -> clusterFaults::transferLeader;
      case SPLIT -> clusterFaults::split;
      case MERGE -> clusterFaults::merge;
      case SCATTER -> clusterFaults::scatter;
      case MEMBERSHIP -> clusterFaults::changePeers;
      case REPLICAS -> clusterFaults::changeReplicas;
      case OFFLINE -> clusterFaults::takeOffline;
      case WIPE -> clusterFaults::wipe;
      case CHECKSUM -> clusterFaults::takeChecksum;
      case PD_MEMBER -> clusterFaults::replacePdMember;
      case PD_POWER -> processes::cutPdPower;
      case PD_CUT -> network::isolatePdMember;
      case SHUFFLE -> clusterFaults::shuffle;
      case SPLIT_WISH -> clusterFaults::requestSplitFromPd;
    };
  }

  /// Schedules the first fault of each kind.
  public void start() {
    plan.kinds().forEach(this::scheduleNext);
  }

  private void scheduleNext(FaultKind kind) {
    long mean = plan.meanNanos().getOrDefault(kind, 0L);
    context.after(
        context.random().between(1, 2 * mean),
        () -> {
          if (context.cluster().world().now() < untilNanos) {
            Objects.requireNonNull(faults.get(kind)).run();
            scheduleNext(kind);
          }
        });
  }

  /// Heals all faults except flipped bits, and restarts dead processes.
  public void healAll() {
    var cluster = context.cluster();
    cluster.trace().event("", Kind.HEAL, 0, 0, "everything");
    cluster.network().allLinks().forEach(Link::heal);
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
      if (!node.isRunning()) {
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
    clusterFaults.restoreReplicas();
    clusterFaults.stopShuffling();
  }
}
