package dev.cairn.benchmarks.throughput;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/// The measurements of all rounds, by workload and system.
final class Results {
  static final String CAIRN = "Cairn";
  static final String BASELINE = "baseline";

  private final Map<String, Map<String, Series>> workloads = new LinkedHashMap<>();
  private final Map<String, String> baselines = new LinkedHashMap<>();

  /// One run.
  ///
  /// @param serverMicros the CPU time of all servers per operation
  record Sample(double perSecond, double serverMicros, long errors) {}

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

    double median(ToDoubleFunction<Sample> figure) {
      var sorted = samples.stream().mapToDouble(figure).sorted().toArray();
      return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
  }

  void add(String workload, String system, Sample sample) {
    System.err.printf(
        Locale.ROOT,
        "%-32s %-8s %,9.0f/s %6.1f µs of server CPU, %d errors%n",
        workload,
        system,
        sample.perSecond(),
        sample.serverMicros(),
        sample.errors());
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
            | workload | system | per second | range | server CPU per operation | errors | Cairn's ratio |
            |---|---|---|---|---|---|---|
            """);
    workloads.forEach((workload, systems) ->
        systems.forEach((system, series) -> {
          out.append(
              String.format(
                  Locale.ROOT,
                  "| %s | %s | %,.0f | %,.0f to %,.0f | %.1f µs | %d | %s |\n",
                  workload,
                  system,
                  series.rate(),
                  series.lowestRate(),
                  series.highestRate(),
                  series.median(Sample::serverMicros),
                  series.samples().stream().mapToLong(Sample::errors).sum(),
                  ratio(workload, system, series)));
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
