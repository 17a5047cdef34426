package dev.cairn.benchmarks.throughput;

import static dev.cairn.benchmarks.harness.Commands.command;

import dev.cairn.benchmarks.harness.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/// A [Comparison] that includes etcd, and draws a chart.
abstract class EtcdComparison extends Comparison {
  @Option(
      names = "--etcd",
      required = true,
      showDefaultValue = CommandLine.Help.Visibility.NEVER,
      converter = Executable.class,
      description = "The etcd server.")
  String etcd = "";

  @Option(names = "--svg", description = "Where to draw the results.")
  private Path svg = Path.of("compare.svg");

  EtcdComparison(Settings settings) {
    super(settings);
  }

  @Override
  final void report() throws IOException {
    super.report();
    try (var workspace = new Workspace()) {
      workspace.run(command(etcd, "--version")).lines().limit(1).forEach(System.out::println);
    }
    Files.writeString(svg, BarChart.svg(results));
  }
}
