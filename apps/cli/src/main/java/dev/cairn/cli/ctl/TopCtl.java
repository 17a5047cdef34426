package dev.cairn.cli.ctl;

import dev.cairn.base.env.Interrupts;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.io.ErrorLine;
import dev.cairn.tools.io.TextTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `cairn ctl top`.
@Command(
    name = "top",
    description = {
      "Shows the load and latency of each store, refreshed every few seconds.",
      "",
      "COMMIT is the mean time from proposing a write until a quorum has it, including"
          + " fdatasync. APPLY is the mean time to write it to the engine. P50 and P99 are"
          + " histogram bucket upper bounds.",
      ""
    },
    footer = {"", "Examples:", "  cairn ctl top", "  cairn ctl top --interval 10 --rounds 1"})
final class TopCtl extends CtlSubcommand {
  private static final String CLEAR = "\u001b[H\u001b[2J";
  private static final int MILLIS = 1_000;
  private static final int PERCENT = 100;

  private final Set<String> failures = new LinkedHashSet<>();
  private final Map<Long, String> names = new HashMap<>();

  @Option(
      names = "--interval",
      paramLabel = "SECONDS",
      description = "Refresh interval. Default: 2.")
  private int interval = 2;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description =
          "Exit after this many refreshes, with 1 if the last one lacks a store. Default: run until Ctrl-C.")
  private int rounds = Integer.MAX_VALUE;

  @Override
  public Integer call() {
    if (interval < 1 || rounds < 1) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, "--interval and --rounds must be at least 1");
    }
    boolean clearsScreen = rounds > 1 && Console.isTerminal();
    var before = scrapes();
    boolean isComplete = true;
    for (int round = 0; round < rounds; round++) {
      Interrupts.sleep(Duration.ofSeconds(interval), "interrupted");
      var now = scrapes();
      isComplete = !before.containsValue(null) && !now.containsValue(null);
      var lines = new ArrayList<>(stores(before, now).lines());
      lines.add("");
      lines.addAll(requests(before, now).lines());
      say((clearsScreen ? CLEAR : "") + String.join("\n", lines) + "\n");
      console().checkOutput();
      failures.forEach(failure -> note("cairn: " + failure));
      failures.clear();
      before = now;
    }
    return isComplete ? Exit.OK : Exit.FAILED;
  }

  /// Metrics by store ID; null for an unreachable store.
  private Map<Long, @Nullable MetricsScrape> scrapes() {
    var found = new TreeMap<Long, @Nullable MetricsScrape>();
    for (var store : flags().stores(null)) {
      names.put(store.id(), store.name());
      try {
        found.put(store.id(), MetricsScrape.parse(System.nanoTime(), store.get("/metrics")));
      } catch (CairnException unreachable) {
        found.put(store.id(), null);
        failures.add(ErrorLine.of(unreachable));
      }
    }
    return found;
  }

  private TextTable stores(
      Map<Long, @Nullable MetricsScrape> before, Map<Long, @Nullable MetricsScrape> after) {
    var table =
        new TextTable(
            "STORE",
            "CPU",
            "MEMORY",
            "REGIONS",
            "LEADERS",
            "REQUESTS/S",
            "COMMIT",
            "APPLY",
            "LOG",
            "NAME");
    after.forEach((store, now) -> {
      var previous = before.get(store);
      if (now == null || previous == null) {
        table.row(store, "unreachable", "", "", "", "", "", "", "", names.getOrDefault(store, ""));
        return;
      }
      double requests =
          now.requestTypes().stream().mapToDouble(type -> rate(previous, now, type)).sum();
      table.row(
          store,
          Math.round(now.perSecond(previous, "process_cpu_seconds_total") * PERCENT) + " %",
          mebibytes(now.value("process_resident_memory_bytes")),
          Math.round(now.value("tikv_raftstore_region_count{type=\"region\"}")),
          Math.round(now.value("tikv_raftstore_region_count{type=\"leader\"}")),
          Math.round(requests),
          mean(previous, now, "tikv_raftstore_commit_log_duration_seconds"),
          mean(previous, now, "tikv_raftstore_apply_log_duration_seconds"),
          mebibytes(now.value("cairn_raft_log_bytes")),
          names.getOrDefault(store, ""));
    });
    return table.dropLastColumnIfEmpty();
  }

  private static double rate(MetricsScrape previous, MetricsScrape now, String type) {
    return now.perSecond(previous, "tikv_grpc_msg_duration_seconds_count{type=\"" + type + "\"}");
  }

  private static String mebibytes(double bytes) {
    return Math.round(bytes / (1 << 20)) + " MiB";
  }

  private static String mean(MetricsScrape previous, MetricsScrape now, String histogram) {
    double count = now.perSecond(previous, histogram + "_count");
    return count == 0 ? "-" : millis(now.perSecond(previous, histogram + "_sum") / count);
  }

  private static String millis(double seconds) {
    return Double.isInfinite(seconds) ? "longer" : "%.2f ms".formatted(seconds * MILLIS);
  }

  private static TextTable requests(
      Map<Long, @Nullable MetricsScrape> before, Map<Long, @Nullable MetricsScrape> after) {
    var types = new HashMap<String, LatencyHistogram>();
    var rates = new HashMap<String, Double>();
    after.forEach((store, now) -> {
      var previous = before.get(store);
      if (now != null && previous != null) {
        for (var type : now.requestTypes()) {
          types
              .computeIfAbsent(type, _ -> new LatencyHistogram())
              .add(now.latencyBuckets(previous, type));
          rates.merge(type, rate(previous, now, type), Double::sum);
        }
      }
    });
    var table = new TextTable("REQUEST", "PER SECOND", "P50", "P99");
    List<Map.Entry<String, LatencyHistogram>> busiest = new ArrayList<>(types.entrySet());
    busiest.sort((a, b) -> Double.compare(b.getValue().count(), a.getValue().count()));
    for (var entry : busiest) {
      if (entry.getValue().count() > 0) {
        table.row(
            entry.getKey(),
            Math.round(rates.getOrDefault(entry.getKey(), 0.0)),
            millis(entry.getValue().quantile(0.5)),
            millis(entry.getValue().quantile(0.99)));
      }
    }
    return table;
  }
}
