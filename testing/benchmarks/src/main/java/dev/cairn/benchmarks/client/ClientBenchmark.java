package dev.cairn.benchmarks.client;

import static dev.cairn.benchmarks.harness.Commands.jvm;

import dev.cairn.benchmarks.harness.Benchmark;
import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Runs [RawThroughput] for both clients on one cluster, then [HungStore] and [EmbeddedStart].
@Command(name = "client", description = "cairn-client against tikv-client-java.")
public final class ClientBenchmark extends Benchmark {
  @Option(
      names = "--seconds",
      converter = Positive.class,
      description = "Length of each warm-up and measurement.")
  private int seconds = 10;

  @Override
  protected void run() throws IOException, InterruptedException {
    try (var workspace = new Workspace()) {
      var cluster =
          CairnCluster.start(
              workspace,
              "--set schedule.leader-schedule-limit=0 --set schedule.hot-region-schedule-limit=0",
              "--set memory-usage-limit=2GiB");
      // The keys are 000000 to 099999.
      cluster.run("ctl split --scatter 016000 033000 050000 066000 083000");
      var pd = cluster.pd();
      // The first runs load the keys, and warm up the stores for each client's kind of calls.
      measure(workspace, RawThroughput.class, pd + " cairn " + seconds / 2);
      measure(workspace, RawThroughput.class, pd + " tikv " + seconds / 2);
      System.out.print(measure(workspace, RawThroughput.class, pd + " tikv " + seconds));
      System.out.print(measure(workspace, RawThroughput.class, pd + " cairn " + seconds));
      var pids =
          cluster.stores().stream()
              .map(store -> store.address() + "=" + store.process().pid())
              .toList();
      System.out.print(
          measure(workspace, HungStore.class, pd + " " + seconds + " " + String.join(" ", pids)));
    }
    try (var workspace = new Workspace()) {
      System.out.print(measure(workspace, EmbeddedStart.class, ""));
    }
  }

  private static String measure(Workspace workspace, Class<?> main, String arguments)
      throws IOException {
    workspace.run(jvm(main, "result " + arguments));
    return Files.readString(workspace.directory().resolve("result"));
  }
}
