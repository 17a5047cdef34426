package dev.cairn.benchmarks.compare;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/// The measurements of all rounds, by workload and system.
final class Results {
  static final String CAIRN = "Cairn";

  private final Map<String, Map<String, Series>> workloads = new LinkedHashMap<>();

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
    System.err.printf(Locale.ROOT, "%-32s %-8s %,9.0f/s%n", workload, system, sample.perSecond());
    workloads
        .computeIfAbsent(workload, _ -> new LinkedHashMap<>())
        .computeIfAbsent(system, _ -> new Series(new ArrayList<>()))
        .samples()
        .add(sample);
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
          var cairn = systems.get(CAIRN);
          out.append(
              String.format(
                  Locale.ROOT,
                  "| %s | %s | %,.0f | %,.0f to %,.0f | %.0f µs | %d | %s |\n",
                  workload,
                  system,
                  series.rate(),
                  series.lowestRate(),
                  series.highestRate(),
                  series.median(Sample::serverMicros),
                  series.samples().stream().mapToLong(Sample::errors).sum(),
                  cairn == null || system.equals(CAIRN)
                      ? ""
                      : String.format(Locale.ROOT, "%.2f", cairn.rate() / series.rate())));
        }));
    return out.toString();
  }
}
