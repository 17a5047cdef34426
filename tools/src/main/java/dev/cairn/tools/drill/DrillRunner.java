package dev.cairn.tools.drill;

import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.tls.Tls;
import dev.cairn.tools.bench.CheckedWorkload;
import dev.cairn.tools.bench.TpccWorkload;
import dev.cairn.tools.io.JsonHttp;
import dev.cairn.tools.io.PdHttp;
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
  private static final int FOREIGN_PLACES = 4;

  private final ServerLauncher launcher;
  private final int stores;
  private final int regions;
  private final @Nullable Path dataDir;
  private final int withinSeconds;
  private final Consumer<String> show;
  private final Consumer<String> warn;

  /// The cluster that a drill starts for itself.
  ///
  /// @param dataDir where to keep data and logs; null for a temporary directory
  public record Layout(int stores, int regions, @Nullable Path dataDir) {}

  /// Creates a runner.
  ///
  /// @param withinSeconds the longest outage with which a drill passes
  /// @param show receives progress lines
  public DrillRunner(
      ServerLauncher launcher,
      Layout layout,
      int withinSeconds,
      Consumer<String> show,
      Consumer<String> warn) {
    this.launcher = launcher;
    this.stores = layout.stores();
    this.regions = layout.regions();
    this.dataDir = layout.dataDir();
    this.withinSeconds = withinSeconds;
    this.show = show;
    this.warn = warn;
  }

  /// Runs `region-down`, the only drill that needs no control over processes or the network.
  public Verdict runOnExistingCluster(List<String> pd, int repeat) {
    return rounds(
        Kind.REGION_DOWN,
        repeat,
        pd,
        Load.places(FOREIGN_PLACES),
        new Site.Foreign(new PdHttp(pd, new JsonHttp(Load.PATIENCE, Tls.NONE))));
  }

  /// Starts a cluster and runs `repeat` rounds of a drill on it.
  public Verdict runOnOwnCluster(Kind kind, int repeat) {
    try (var own = new DrillCluster(launcher, kind, stores, dataDir, null, warn)) {
      own.start(Load.splitKeys(regions), show);
      var places = Load.places(regions);
      var used = places.stream().filter(place -> places.indexOf(place) % 2 == 0).toList();
      var site = new Site.Own(kind, own.fleet(), own.health(), regions - used.size());
      return rounds(kind, repeat, own.fleet().pdAddresses(), used, site);
    }
  }

  /// Starts a cluster, runs `io-hang` or `slow-disk` on it, and returns whether the drill passed.
  /// `report` receives the result before the cluster is stopped.
  public boolean runDiskDrill(Kind kind, DiskDrillConfig options, Consumer<DiskDrillResult> report)
      throws InterruptedException {
    int storeCount = options.pendingConfChange() ? Math.max(stores, REPLICAS + 1) : stores;
    try (var own = new DrillCluster(launcher, kind, storeCount, dataDir, options.preload(), warn);
        CheckedWorkload workload =
            switch (options.workload()) {
              case RAW -> new RawWorkload(own.connection(), regions);
              case TPCC -> new TpccWorkload(own.connection(), Load.PATIENCE);
            }) {
      own.start(workload.splitKeys(regions), show);
      var result =
          new DiskDrill(kind, options, own.fleet(), workload, show)
              .run(own.health(), withinSeconds);
      report.accept(result);
      return result.isGood();
    }
  }

  private Verdict rounds(
      Kind kind, int repeat, List<String> endpoints, List<String> places, Site site) {
    var within = Duration.ofSeconds(withinSeconds);
    var figures = new ArrayList<Figures>();
    try (var writers = ClusterConnection.connect(endpoints, Load.PATIENCE, 1);
        var others = ClusterConnection.connect(endpoints, Load.PATIENCE, 1)) {
      var scene = new Round.Scene(writers, others, places, within, show);
      for (int n = 1; n <= repeat; n++) {
        show.accept("");
        figures.add(new Round(scene).run(System.currentTimeMillis() + "-" + n, site));
        if (repeat > 1) {
          show.accept("Round %d of %d: %s".formatted(n, repeat, figures.getLast()));
        }
      }
    }
    show.accept("");
    return new Verdict(kind, within, figures);
  }
}
