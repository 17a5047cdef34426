package dev.cairn.benchmarks.regions;

import dev.cairn.benchmarks.harness.Benchmark;
import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Writes pairs in key order, alternately into one Region and into small ones that keep splitting.
@Command(name = "load-through-splits", description = "The cost of splits during a load.")
public final class SplitBenchmark extends Benchmark {
  @Option(names = "--rounds", converter = Positive.class, description = "Number of rounds.")
  private int rounds = 3;

  @Option(names = "--pairs", converter = Positive.class, description = "Number of pairs to write.")
  private int pairs = 1_000_000;

  @Option(names = "--region-size", description = "The size at which small Regions split.")
  private String regionSize = "8MiB";

  @Override
  protected void run() throws IOException, InterruptedException {
    var small =
        """
        [coprocessor]
        region-split-size = "%s"
        [raftstore]
        split-region-check-tick-interval = "1s"
        """
            .formatted(regionSize);
    for (int round = 0; round < rounds; round++) {
      load("large", "");
      load("small", small);
    }
  }

  private void load(String size, String storeConfig) throws IOException, InterruptedException {
    try (var workspace = new Workspace()) {
      Files.writeString(workspace.directory().resolve("store.toml"), storeConfig);
      var cluster = CairnCluster.playground(workspace, "--kv.config store.toml");
      // The measurement is the load that precedes the gets.
      var output = cluster.run("bench raw --gets 100 --duration 1s --warm-up 1s --keys " + pairs);
      System.out.printf(
          "%s Regions: %s, %d in the end%n",
          size, find("wrote .*", output).group(), cluster.regionCount());
    }
  }
}
