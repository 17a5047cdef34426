package dev.cairn.benchmarks.throughput;

import com.google.common.collect.Maps;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/// The measurements of all rounds, by workload and system.
final class Results {
  static final String CAIRN = "Cairn";
  static final String BASELINE = "baseline";
  static final String NULL_SERVER = "null server";
  static final String BARE_ENGINES = "bare RocksDB";

  private static final String OVERLOADED = "server_is_busy: this store is overloaded";

  private final Map<String, Map<String, Series>> workloads = new LinkedHashMap<>();
  private final Map<String, String> baselines = new LinkedHashMap<>();

  /// One run.
  ///
  /// @param serverMicros the CPU time of all servers per operation
  /// @param errors the failed attempts, by their cause
  /// @param figures further results, by their name and unit
  record Sample(
      double perSecond,
      double serverMicros,
      Map<String, Long> errors,
      Map<String, Double> figures) {
    /// For a load generator that names no causes.
    Sample(double perSecond, double serverMicros, long errors) {
      this(perSecond, serverMicros, errors == 0 ? Map.of() : Map.of("", errors), Map.of());
    }

    Sample with(String name, double value) {
      var more = new LinkedHashMap<>(figures);
      more.put(name, value);
      return new Sample(perSecond, serverMicros, errors, more);
    }

    /// For a load that overloads the stores on purpose, whose admission then has to refuse some
    /// attempts. Those become a further result, and all other causes stay errors.
    Sample withOverloadApart() {
      var others = Maps.filterKeys(errors, cause -> !cause.startsWith(OVERLOADED));
      return new Sample(perSecond, serverMicros, others, figures)
          .with("attempts refused as overload", (double) (total(errors) - total(others)));
    }
  }

  /// The runs of one workload on one system, one per round.
  record Series(List<Sample> samples) {
    double rate() {
      return median(Sample::perSecond);
    }

    double lowestRate() {
      return samples.stream().mapToDouble(Sample::perSecond).min().orElseThrow();
    }

    double highestRate() {
      return samples.stream().mapToDouble(Sample::perSecond).max().orElseThrow();
    }

    /// The number of errors in all runs, and of each cause.
    String errors() {
      var counts = new TreeMap<String, Long>();
      samples.forEach(
          sample -> sample.errors().forEach((cause, n) -> counts.merge(cause, n, Long::sum)));
      var causes = new StringJoiner("; ", " (", ")").setEmptyValue("");
      counts.tailMap("", false).forEach((cause, n) -> causes.add(n + " × " + cause));
      return total(counts) + causes.toString();
    }

    /// The medians of the further results.
    String figures() {
      return samples.getFirst().figures().keySet().stream()
          .map(name -> {
            double median = median(sample -> sample.figures().getOrDefault(name, Double.NaN));
            return String.format(Locale.ROOT, "%s: %,.1f", name, median);
          })
          .collect(Collectors.joining("; "));
    }

    double median(ToDoubleFunction<Sample> figure) {
      var sorted = samples.stream().mapToDouble(figure).sorted().toArray();
      return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
  }

  private static long total(Map<String, Long> counts) {
    return counts.values().stream().mapToLong(Long::longValue).sum();
  }

  void add(String workload, String system, Sample sample) {
    var run = new Series(List.of(sample));
    System.err.printf(
        Locale.ROOT,
        "%-32s %-12s %,9.0f/s %6.1f µs of server CPU, errors: %s  %s%n",
        workload,
        system,
        sample.perSecond(),
        sample.serverMicros(),
        run.errors(),
        run.figures());
    workloads
        .computeIfAbsent(workload, _ -> new LinkedHashMap<>())
        .computeIfAbsent(system, _ -> new Series(new ArrayList<>()))
        .samples()
        .add(sample);
  }

  /// Shows Cairn's rate in `workload` as a share of its rate in `baseline`.
  void relate(String workload, String baseline) {
    baselines.put(workload, baseline);
  }

  Map<String, Map<String, Series>> byWorkload() {
    return workloads;
  }

  /// A Markdown table.
  String table() {
    var out =
        new StringBuilder(
            """
            | workload | system | per second | range | server CPU per operation | errors | Cairn's ratio | other results |
            |---|---|---|---|---|---|---|---|
            """);
    workloads.forEach((workload, systems) ->
        systems.forEach((system, series) -> {
          out.append(
              String.format(
                  Locale.ROOT,
                  "| %s | %s | %,.0f | %,.0f to %,.0f | %.1f µs | %s | %s | %s |\n",
                  workload,
                  system,
                  series.rate(),
                  series.lowestRate(),
                  series.highestRate(),
                  series.median(Sample::serverMicros),
                  series.errors(),
                  ratio(workload, system, series),
                  series.figures()));
        }));
    return out.toString();
  }

  private String ratio(String workload, String system, Series series) {
    var baseline = system.equals(CAIRN) ? baselines.get(workload) : workload;
    var cairn = workloads.getOrDefault(baseline, Map.of()).get(CAIRN);
    if (cairn == null) {
      return "";
    }
    return system.equals(CAIRN)
        ? String.format(Locale.ROOT, "%.2f of %s", series.rate() / cairn.rate(), baseline)
        : String.format(Locale.ROOT, "%.2f", cairn.rate() / series.rate());
  }
}
