package dev.cairn.cli.bench;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.bench.DashboardBenchmark;
import dev.cairn.tools.bench.DashboardReport;
import dev.cairn.tools.bench.FakeTopology;
import dev.cairn.tools.bench.LatencyRecorder;
import dev.cairn.tools.bench.OperationStats;
import dev.cairn.tools.bench.PdWorkload;
import dev.cairn.tools.bench.ProgressTicker;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn bench pd`.
@Command(
    name = "pd",
    sortOptions = false,
    description = {
      "Measures PD's latency with many simulated stores and Regions.",
      "",
      "The simulated stores send heartbeats as real ones do. Use a new PD that is not"
          + " bootstrapped; it cannot serve a real cluster afterwards.",
      ""
    },
    footer = {
      "",
      "Example (kill the PD leader during the run to see the failover):",
      "  cairn bench pd --pd 127.0.0.1:2379,127.0.0.1:2382,127.0.0.1:2384 --duration 2m"
    })
public final class BenchPdCommand extends CliCommand {
  @Mixin private final ClusterFlags flags = new ClusterFlags();

  @Option(
      names = "--regions",
      paramLabel = "N",
      description = "Number of simulated Regions. Default: 100000.")
  private int regions = 100_000;

  @Option(
      names = "--stores",
      paramLabel = "N",
      description = "Number of simulated stores. Default: 100.")
  private int stores = 100;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Region heartbeats per second, over all stores. Default: 2000.")
  private int rate = 2_000;

  @Option(
      names = "--storm",
      paramLabel = "N",
      description =
          "Number of extra clients that overload PD with requests and never back off. Default: 0.")
  private int storm;

  @Option(
      names = "--dashboard",
      description =
          "Also request the data of one dashboard page each second, and report each page's time"
              + " and the size of PD's history.")
  private boolean dashboard;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description = "Measurement time, after all Regions are registered. Default: 60s.")
  private String duration = "60s";

  @Option(names = "--json", description = "Print the results as JSON.")
  private boolean json;

  @Option(names = "--quiet", description = "Do not print progress every second.")
  private boolean quiet;

  @Override
  public Integer call() throws InterruptedException {
    flags.ignoreSavedContext();
    var simulated = BenchOptions.valid(() -> new FakeTopology(regions, stores));
    var measured = BenchOptions.duration(duration);
    try (var load = new PdWorkload(flags.address(), simulated);
        var pages = dashboard ? new DashboardBenchmark(flags.address()) : null) {
      long startNanos = System.nanoTime();
      load.bootstrap();
      note(
          String.format(
              Locale.ROOT,
              "registered %d Regions on %d stores in %.1f s",
              regions,
              stores,
              (System.nanoTime() - startNanos) / 1e9));
      load.start(rate);
      load.startOverload(storm);
      double seconds =
          ProgressTicker.runFor(
              measured,
              (since, _) -> {
                printProgress(load, since);
                if (pages != null) {
                  pages.loadNextPage();
                }
              });
      var stats = load.stats(seconds);
      printResults(stats, pages == null ? null : pages.report());
      OperationStats.requireSuccess(stats);
    }
    return Exit.OK;
  }

  private void printProgress(PdWorkload load, double since) {
    var latest = load.recorders().stream().map(LatencyRecorder::takeInterval).toList();
    if (!quiet) {
      note(
          String.format(
              Locale.ROOT,
              "%3.0f s  responses and max latency: timestamps %d, %.1f ms  regions %d, %.1f ms"
                  + "  heartbeats %d, %.1f ms  storm %d",
              since,
              latest.get(0).getTotalCount(),
              latest.get(0).getMaxValue() / 1e3,
              latest.get(1).getTotalCount(),
              latest.get(1).getMaxValue() / 1e3,
              latest.get(2).getTotalCount(),
              latest.get(2).getMaxValue() / 1e3,
              latest.get(3).getTotalCount()));
    }
  }

  private void printResults(List<OperationStats> stats, @Nullable DashboardReport pages) {
    if (json) {
      var out = JsonNodeFactory.instance.objectNode();
      out.put("regions", regions).put("stores", stores).put("heartbeats_per_second", rate);
      stats.forEach(entry -> out.set(entry.name().replace(' ', '_'), entry.json()));
      if (pages != null) {
        out.set("dashboard", pages.json());
      }
      say(out.toString());
    } else {
      OperationStats.table(stats).forEach(this::say);
      if (pages != null) {
        say("");
        pages.table().forEach(this::say);
      }
    }
  }
}
