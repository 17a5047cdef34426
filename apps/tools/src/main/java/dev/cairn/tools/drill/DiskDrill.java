package dev.cairn.tools.drill;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.base.config.DurationText;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.tools.bench.CheckedWorkload;
import dev.cairn.tools.io.PdHttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/// Hangs or slows the disk of the store that leads most Regions, under load, and measures the
/// throughput. For one thread and one run.
final class DiskDrill {
  private static final int BASELINE_SECONDS = 10;
  private static final int AFTER_SECONDS = 5;
  private static final String LEADERS = "tikv_raftstore_region_count{type=\"leader\"}";
  private static final String EVICTED_WITH_CONF_CHANGE =
      "cairn_leader_evictions_total{pending_conf_change=\"true\"}";

  private final DrillKind kind;
  private final DiskDrillConfig options;
  private final ServerProcessGroup processes;
  private final ClusterHealthWaiter health;
  private final CheckedWorkload workload;
  private final Consumer<String> progress;
  private final PdHttpClient pd;
  private long sampledNanos;
  private long sampledCount;
  private long scale;

  private record TargetStore(long id, ServerProcess server, String statusAddress) {}

  DiskDrill(
      DrillKind kind,
      DiskDrillConfig options,
      DrillCluster cluster,
      CheckedWorkload workload,
      Consumer<String> progress) {
    this.kind = kind;
    this.options = options;
    this.processes = cluster.fleet();
    this.health = cluster.health();
    this.workload = workload;
    this.progress = progress;
    this.pd = health.pd();
  }

  DiskDrillResult run(int withinSeconds) throws InterruptedException {
    progress.accept("Preparing the workload: " + workload.unit());
    workload.start();
    int baselineSeconds = Math.min(BASELINE_SECONDS, options.warmUpSeconds());
    progress.accept("Warming up for " + options.warmUpSeconds() + " s");
    Thread.sleep(Duration.ofSeconds(options.warmUpSeconds() - baselineSeconds));
    var target = busiestStore();
    var before = measure(target, -baselineSeconds, baselineSeconds);
    inject(target);
    var during = measure(target, 0, options.faultSeconds());
    processes.disk(target.server()).end();
    progress.accept("The disk works again");
    var after = measure(target, options.faultSeconds(), AFTER_SECONDS);

    progress.accept("Checking the data");
    var problems = new ArrayList<>(workload.stopAndCheck());
    int pending = health.metric(target.statusAddress(), EVICTED_WITH_CONF_CHANGE);
    // On a slow disk the change is usually applied before the leader moves.
    if (options.pendingConfChange() && kind == DrillKind.IO_HANG && pending == 0) {
      problems.add(
          "No leader was evicted with a configuration change pending, so that case was not tested.");
    }
    health.awaitHealthy(true);
    return new DiskDrillResult(
        kind,
        workload.unit(),
        new Throughput(before, during, after),
        withinSeconds,
        pending,
        problems);
  }

  private TargetStore busiestStore() {
    var store =
        pd.stores().stream()
            .max(Comparator.comparingInt(entry -> entry.status().leaderCount()))
            .orElseThrow()
            .store();
    return new TargetStore(store.id(), processes.serverAt(store.address()), store.statusAddress());
  }

  private void inject(TargetStore target) {
    // Plan first: the leader must receive the operator before it detects the fault.
    var move = options.pendingConfChange() ? planMove(target) : null;
    var disk = processes.disk(target.server());
    restartSample();
    if (kind == DrillKind.IO_HANG) {
      disk.hang();
      progress.accept("The disk of " + target.server() + " hangs");
    } else {
      disk.delaySyncs(options.syncDelay());
      progress.accept(
          "Each sync of %s takes %s longer"
              .formatted(target.server(), DurationText.of(options.syncDelay())));
    }
    if (move != null) {
      pd.send("POST", "/operators", move);
      progress.accept("PD starts to move its replica of Region " + move.path("region_id"));
    }
  }

  /// An operator that moves the most written Region that the store leads to another store.
  private JsonNode planMove(TargetStore target) {
    var ids = pd.stores().stream().map(entry -> entry.store().id()).toList();
    var led =
        pd.regions("/regions").stream()
            .filter(region -> region.leader().storeId() == target.id())
            .sorted(Comparator.comparingLong(region -> -region.writtenBytes()));
    for (var region : led.toList()) {
      for (long id : ids) {
        if (!region.storeIds().contains(id)) {
          return JsonNodeFactory.instance
              .objectNode()
              .put("name", "transfer-peer")
              .put("region_id", region.id())
              .put("from_store_id", target.id())
              .put("to_store_id", id);
        }
      }
    }
    throw new CairnException(
        ErrorCode.REQUEST_FAILED, target.server() + " leads no Region that could be moved");
  }

  private void restartSample() {
    sampledNanos = System.nanoTime();
    sampledCount = workload.completed();
  }

  private List<Long> measure(TargetStore target, int firstSecond, int seconds)
      throws InterruptedException {
    if (firstSecond < 0) {
      restartSample();
    }
    var rates = new ArrayList<Long>();
    long startNanos = sampledNanos;
    for (int second = 1; second <= seconds; second++) {
      Thread.sleep(Duration.ofSeconds(second).minusNanos(System.nanoTime() - startNanos));
      long previousNanos = sampledNanos;
      long previousCount = sampledCount;
      restartSample();
      long rate = Math.round((sampledCount - previousCount) * 1e9 / (sampledNanos - previousNanos));
      rates.add(rate);
      scale = scale == 0 ? 2 * rate : scale;
      processes.checkAlive();
      progress.accept(
          "%s leaders on store %d: %d"
              .formatted(
                  ThroughputChart.line(firstSecond + second, rate, scale),
                  target.id(),
                  health.metric(target.statusAddress(), LEADERS)));
    }
    return rates;
  }
}
