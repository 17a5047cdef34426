package dev.cairn.sim.fault;

import dev.cairn.sim.node.PdNode;
import dev.cairn.sim.node.StoreNode;
import java.util.List;

/// Injects process faults: kills, power loss, restarts, pauses and thread stalls.
final class ProcessFaults {
  private static final long YIELD_POINTS_MAX = 2_000;
  private static final long PD_DOWNTIME_MIN_NANOS = 50_000_000;
  private static final long PD_DOWNTIME_MAX_NANOS = 8_000_000_000L;

  private final FaultContext context;

  ProcessFaults(FaultContext context) {
    this.context = context;
  }

  void kill() {
    var node = context.randomRunningStore();
    if (node != null) {
      crash(node, FaultKind.KILL, false);
    }
  }

  void cutPower() {
    if (context.random().nextBoolean(0.15)) {
      for (var node : context.stores()) {
        if (node.isRunning()) {
          context.traceFault(node.machine().name(), FaultKind.POWER, " everywhere");
          node.kill(true);
          context.cluster().restartSoon(node);
        }
      }
      return;
    }
    var node = context.randomRunningStore();
    if (node != null) {
      crash(node, FaultKind.POWER, true);
    }
  }

  private void crash(StoreNode node, FaultKind kind, boolean powerCut) {
    var process = node.process();
    if (process == null || context.random().nextBoolean(0.3)) {
      context.traceFault(node.machine().name(), kind, "");
      node.kill(powerCut);
      context.cluster().restartSoon(node);
      return;
    }
    process.killAfter(
        context.random().logUniform(1, YIELD_POINTS_MAX),
        () -> {
          context.traceFault(node.machine().name(), kind, " in the middle of things");
          node.onProcessExit(powerCut);
          context.cluster().restartSoon(node);
        });
  }

  void restart() {
    var node = context.randomRunningStore();
    if (node != null && node.store() != null) {
      context.traceFault(node.machine().name(), FaultKind.RESTART, "");
      node.restart();
    }
  }

  void killPd() {
    var pd = context.randomPd();
    var process = pd.process();
    if (process == null) {
      return;
    }
    if (context.random().nextBoolean(0.5)) {
      context.traceFault(pd.machine().name(), FaultKind.PD_KILL, "");
      pd.kill();
      scheduleRestart(pd);
      return;
    }
    process.killAfter(
        context.random().logUniform(1, YIELD_POINTS_MAX),
        () -> {
          context.traceFault(pd.machine().name(), FaultKind.PD_KILL, " in the middle of things");
          pd.onProcessExit();
          scheduleRestart(pd);
        });
  }

  void cutPdPower() {
    var all = context.cluster().pd().members();
    boolean allMembers = context.random().nextBoolean(0.2);
    for (var pd : allMembers ? all : List.of(context.random().pick(all))) {
      if (pd.isRunning()) {
        context.traceFault(
            pd.machine().name(), FaultKind.PD_POWER, allMembers ? " everywhere" : "");
        pd.cutPower();
        scheduleRestart(pd);
      }
    }
  }

  private void scheduleRestart(PdNode pd) {
    context.after(
        context.random().logUniform(PD_DOWNTIME_MIN_NANOS, PD_DOWNTIME_MAX_NANOS),
        () -> {
          if (!pd.isRunning()) {
            pd.start();
          }
        });
  }

  void pause() {
    var pd = context.randomPd();
    var store = context.randomRunningStore();
    boolean hitsStore = context.random().nextBoolean(0.8);
    var process = store != null && hitsStore ? store.process() : pd.process();
    if (process == null) {
      return;
    }
    var name = process.machine().name();
    context.traceFault(name, FaultKind.PAUSE, "");
    process.pause();
    context.scheduleHeal(name, FaultKind.PAUSE, process::resume);
  }

  void stall() {
    var machine = context.randomStore().machine();
    context.traceFault(machine.name(), FaultKind.STALL, "");
    double rate = context.random().logUniform(1, 100) / 1000.0;
    machine.stall(rate, context.random().logUniform(100_000, 200_000_000));
    context.scheduleHeal(machine.name(), FaultKind.STALL, () -> machine.stall(0, 1));
  }
}
