package dev.cairn.cli.bench;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.bench.OperationStats;
import dev.cairn.tools.bench.TsoBenchmark;
import dev.cairn.tools.bench.TsoBenchmark.RequestLayout;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn bench tso`.
@Command(
    name = "tso",
    sortOptions = false,
    description = {
      "Measures timestamp allocation (TSO) by PD.",
      "",
      "As in the official clients, concurrent callers share one request, and each stream has"
          + " several requests in flight.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn bench tso                     10000 clients, 16 requests in flight",
      "  cairn bench tso --callers 1         latency of a single timestamp"
    })
public final class BenchTsoCommand extends CliCommand {
  @Mixin private final ClusterFlags flags = new ClusterFlags();

  @Option(
      names = "--callers",
      paramLabel = "N",
      description = "Number of concurrent TSO clients. Default: 10000.")
  private int callers = 10_000;

  @Option(
      names = "--streams",
      paramLabel = "N",
      description = "Number of streams, each on its own connection. Default: 4.")
  private int streams = 4;

  @Option(
      names = "--requests",
      paramLabel = "N",
      description = "Maximum requests in flight per stream. Default: 4.")
  private int requests = 4;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description = "Measurement time. Default: 20s.")
  private String duration = "20s";

  @Option(
      names = "--warm-up",
      paramLabel = "TIME",
      description = "Warm-up time before the measurement. Default: 5s.")
  private String warmUp = "5s";

  @Option(names = "--json", description = "Print the results as JSON.")
  private boolean json;

  @Option(names = "--quiet", description = "Do not print progress every second.")
  private boolean quiet;

  @Override
  public Integer call() throws InterruptedException {
    var shape = BenchOptions.valid(() -> RequestLayout.of(callers, streams, requests));
    var warmUpTime = BenchOptions.duration(warmUp);
    var measured = BenchOptions.duration(duration);
    var stats =
        new TsoBenchmark(flags.address(), shape, quiet ? _ -> {} : this::note)
            .run(warmUpTime, measured);
    show(shape, stats);
    OperationStats.requireSuccess(List.of(stats));
    return stats.recorder().failureCount() == 0 ? Exit.OK : Exit.FAILED;
  }

  private void show(RequestLayout shape, OperationStats stats) {
    double perSecond = stats.perSecond() * shape.count();
    if (json) {
      var out = JsonNodeFactory.instance.objectNode();
      out.put("streams", shape.streams()).put("requests_under_way", shape.requests());
      out.put("timestamps_per_request", shape.count()).put("timestamps_per_second", perSecond);
      out.set("request", stats.json());
      say(out.toString());
      return;
    }
    say(
        String.format(
            Locale.ROOT,
            "%,.0f timestamps/s: %d streams, %d requests in flight per stream, %d timestamps per"
                + " request, %.1f s",
            perSecond,
            shape.streams(),
            shape.requests(),
            shape.count(),
            stats.seconds()));
    OperationStats.table(List.of(stats)).forEach(this::say);
  }
}
