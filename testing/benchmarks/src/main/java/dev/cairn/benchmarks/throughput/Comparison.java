package dev.cairn.benchmarks.throughput;

import static dev.cairn.benchmarks.harness.Commands.command;

import dev.cairn.benchmarks.harness.Benchmark;
import dev.cairn.benchmarks.harness.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Compares systems in rounds, whose order is reversed from one round to the next. In each turn a
/// system gets a new cluster and the whole machine.
abstract class Comparison extends Benchmark {
  final Results results = new Results();

  @Mixin final Settings settings = new Settings();

  @Option(
      names = "--etcd",
      required = true,
      showDefaultValue = CommandLine.Help.Visibility.NEVER,
      converter = Executable.class,
      description = "The etcd server.")
  String etcd = "";

  @Option(names = "--rounds", converter = Positive.class, description = "Number of rounds.")
  private int rounds = 3;

  @Option(names = "--svg", description = "Where to draw the results.")
  private Path svg = Path.of("compare.svg");

  @Option(
      names = "--baseline",
      converter = Executable.class,
      description = "The launcher of another build, whose servers take turns with the others.")
  private @Nullable String baseline;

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
      printResults();
    }
  }

  private void printResults() throws IOException {
    if (results.byWorkload().isEmpty()) {
      return;
    }
    System.out.println("\n" + results.table());
    try (var workspace = new Workspace()) {
      var version = workspace.run(command(etcd, "--version")).lines().findFirst();
      System.out.printf(
          "%s; %d cores; medians of %d rounds%n",
          version.orElse("etcd"), Runtime.getRuntime().availableProcessors(), rounds);
    }
    Files.writeString(svg, BarChart.svg(results));
  }
}
