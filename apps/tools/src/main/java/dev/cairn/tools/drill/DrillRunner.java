package dev.cairn.tools.drill;

import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.rpc.tls.Tls;
import dev.cairn.tools.bench.CheckedWorkload;
import dev.cairn.tools.bench.TpccWorkload;
import dev.cairn.tools.io.PdHttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs drills, on an existing cluster or on one that it starts and removes again.
public final class DrillRunner {
  /// The replicas of each Region, and so the minimum number of stores.
  public static final int REPLICAS = 3;

  /// The number of writers on an existing cluster.
  private static final int EXISTING_CLUSTER_WRITERS = 4;

  private final ServerLauncher launcher;
  private final int stores;
  private final int regions;
  private final @Nullable Path dataDir;
  private final int withinSeconds;
  private final Consumer<String> progress;
  private final Consumer<String> warn;

  /// The cluster that a drill starts for itself.
  ///
  /// @param dataDir where to keep data and logs; null for a temporary directory
  public record Layout(int stores, int regions, @Nullable Path dataDir) {}

  /// Creates a runner.
  ///
  /// @param withinSeconds the longest outage with which a drill passes
  /// @param progress receives progress lines
  public DrillRunner(
      ServerLauncher launcher,
      Layout layout,
      int withinSeconds,
      Consumer<String> progress,
      Consumer<String> warn) {
    this.launcher = launcher;
    this.stores = layout.stores();
    this.regions = layout.regions();
    this.dataDir = layout.dataDir();
    this.withinSeconds = withinSeconds;
    this.progress = progress;
    this.warn = warn;
  }

  /// Runs `region-down`, the only drill that needs no control over processes or the network.
  public DrillReport runOnExistingCluster(List<String> pd, int repeat) {
    try (var http = new JsonHttpClient(DrillWorkload.TIMEOUT, Tls.NONE)) {
      return runRounds(
          DrillKind.REGION_DOWN,
          repeat,
          pd,
          DrillWorkload.prefixes(EXISTING_CLUSTER_WRITERS),
          new TargetCluster.External(new PdHttpClient(pd, http)));
    }
  }

  /// Starts a cluster and runs `repeat` rounds of a drill on it.
  public DrillReport runOnOwnCluster(DrillKind kind, int repeat) {
    try (var own = new DrillCluster(launcher, kind, stores, dataDir, null, warn)) {
      own.start(DrillWorkload.splitKeys(regions), progress);
      var prefixes = DrillWorkload.prefixes(regions);
      var used = prefixes.stream().filter(prefix -> prefixes.indexOf(prefix) % 2 == 0).toList();
      var cluster =
          new TargetCluster.Managed(kind, own.fleet(), own.health(), regions - used.size());
      return runRounds(kind, repeat, own.fleet().pdAddresses(), used, cluster);
    }
  }

  /// Starts a cluster, runs `io-hang` or `slow-disk` on it, and returns whether the drill passed.
  /// `report` receives the result before the cluster is stopped.
  public boolean runDiskDrill(
      DrillKind kind, DiskDrillConfig options, Consumer<DiskDrillResult> report)
      throws InterruptedException {
    int storeCount = options.pendingConfChange() ? Math.max(stores, REPLICAS + 1) : stores;
    try (var own = new DrillCluster(launcher, kind, storeCount, dataDir, options.preload(), warn);
        CheckedWorkload workload =
            switch (options.workload()) {
              case RAW -> new RawWorkload(own::client, regions);
              case TPCC -> new TpccWorkload(own::client);
            }) {
      own.start(workload.splitKeys(regions), progress);
      var result = new DiskDrill(kind, options, own, workload, progress).run(withinSeconds);
      report.accept(result);
      return result.passed();
    }
  }

  /// Starts a cluster and runs `overload` on it.
  public OverloadDrillResult runOverloadDrill() throws InterruptedException {
    try (var own = new DrillCluster(launcher, DrillKind.OVERLOAD, stores, dataDir, null, warn);
        var workload = new OverloadWorkload(own.fleet().pdAddresses(), regions)) {
      own.start(DrillWorkload.splitKeys(regions), progress);
      return new OverloadDrill(own, workload, progress).run(withinSeconds);
    }
  }

  private DrillReport runRounds(
      DrillKind kind,
      int repeat,
      List<String> endpoints,
      List<String> prefixes,
      TargetCluster cluster) {
    var within = Duration.ofSeconds(withinSeconds);
    var results = new ArrayList<RoundResult>();
    try (var writers = DrillWorkload.connect(endpoints);
        var others = DrillWorkload.connect(endpoints)) {
      var context = new DrillRound.RoundContext(writers, others, prefixes, within, progress);
      for (int n = 1; n <= repeat; n++) {
        progress.accept("");
        results.add(new DrillRound(context).run(System.currentTimeMillis() + "-" + n, cluster));
        if (repeat > 1) {
          progress.accept("Round %d of %d: %s".formatted(n, repeat, results.getLast()));
        }
      }
    }
    progress.accept("");
    return new DrillReport(kind, within, results);
  }
}
