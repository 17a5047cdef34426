package dev.cairn.benchmarks.throughput;

import dev.cairn.benchmarks.harness.Benchmark;
import dev.cairn.benchmarks.harness.Workspace;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Compares systems in rounds, whose order is reversed from one round to the next. In each turn a
/// system gets a new cluster and the whole machine.
abstract class Comparison extends Benchmark {
  final Results results = new Results();

  @Mixin final Settings settings;

  @Option(names = "--rounds", converter = Positive.class, description = "Number of rounds.")
  private int rounds;

  @Option(
      names = "--baseline",
      converter = Executable.class,
      description = "The launcher of another build, whose servers take turns with the others.")
  private @Nullable String baseline;

  Comparison(Settings settings) {
    this(settings, /* rounds= */ 3);
  }

  Comparison(Settings settings, int rounds) {
    this.settings = settings;
    this.rounds = rounds;
  }

  /// A build of Cairn's servers, and its name in the results.
  record Build(String name, String launcher) {}

  final List<Build> builds() {
    var measured = new Build(Results.CAIRN, settings.serverLauncher());
    return baseline == null
        ? List.of(measured)
        : List.of(measured, new Build(Results.BASELINE, baseline));
  }

  interface Turn {
    void run(Workspace workspace) throws IOException, InterruptedException;
  }

  final void alternate(List<Turn> turns) throws IOException, InterruptedException {
    try {
      for (int round = 0; round < rounds; round++) {
        for (var turn : round % 2 == 0 ? turns : turns.reversed()) {
          try (var workspace = new Workspace()) {
            turn.run(workspace);
          }
        }
      }
    } finally {
      if (!results.byWorkload().isEmpty()) {
        report();
      }
    }
  }

  /// Prints the results, of which there is at least one.
  void report() throws IOException {
    System.out.printf(
        "%n%s%n%d cores; medians of %d rounds%n",
        results.table(), Runtime.getRuntime().availableProcessors(), rounds);
  }
}
