package dev.cairn.benchmarks.regions;

import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.LogTime;
import dev.cairn.benchmarks.harness.Usage;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.harness.WorkspaceBenchmark;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Measures an idle cluster with one Region and with many, then the restart of a killed store.
@Command(name = "many-regions", description = "CPU, memory and threads with idle Regions.")
public final class ManyRegionsBenchmark extends WorkspaceBenchmark {
  @Option(names = "--regions", converter = Positive.class, description = "Number of Regions.")
  private int regions = 10_000;

  @Option(
      names = "--seconds",
      converter = Positive.class,
      description = "Length of a measurement, and of the pause before it.")
  private int seconds = 60;

  @Override
  protected void measure(Workspace workspace) throws IOException, InterruptedException {
    var cluster = CairnCluster.start(workspace, "", "--set memory-usage-limit=1536MiB");
    measureIdle(workspace, cluster);
    long start = System.nanoTime();
    System.out.print(cluster.run("ctl split --timeout 120 --scatter --parts " + regions));
    System.out.printf("split in %.0f s%n", secondsSince(start));
    measureIdle(workspace, cluster);
    measureRestart(cluster);
  }

  private void measureIdle(Workspace workspace, CairnCluster cluster)
      throws IOException, InterruptedException {
    cluster.awaitConsistent();
    sleepSeconds(seconds);
    System.out.printf("%d Region(s), after %d s without load:%n", cluster.regionCount(), seconds);
    Usage.printOver(seconds, workspace.servers());
  }

  private static void measureRestart(CairnCluster cluster) throws IOException {
    var store = cluster.stores().getFirst();
    store.process().kill();
    int logged = store.process().output().length();
    long startMillis = System.currentTimeMillis();
    long start = System.nanoTime();
    store.process().start();
    store.awaitReady();
    System.out.printf("a store that was killed answers /ready after %.1f s%n", secondsSince(start));
    var verdict = cluster.awaitConsistent();
    System.out.printf(
        "all its Regions are healthy after %.1f s, including the check%n%s%n",
        secondsSince(start), verdict);
    var serving =
        find("(?m)^.* store is serving", store.process().output().substring(logged)).group();
    System.out.printf(
        "by its log, it served after %d ms%n", LogTime.epochMillis(serving) - startMillis);
  }
}
