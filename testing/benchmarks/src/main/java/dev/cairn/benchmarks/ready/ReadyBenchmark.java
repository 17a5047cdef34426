package dev.cairn.benchmarks.ready;

import static dev.cairn.benchmarks.harness.Commands.command;
import static dev.cairn.benchmarks.harness.Commands.jvm;

import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Endpoint;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.harness.WorkspaceBenchmark;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Measures [ReadyHandler], then a store's CPU usage at 10,000 requests per second. Its share of
/// the machine is the throughput that a CPU-bound store would lose.
@Command(name = "ready", description = "The cost of /ready. Needs h2load.")
public final class ReadyBenchmark extends WorkspaceBenchmark {
  private static final String SEQUENTIAL = "-c 4 -m 1";
  private static final String PIPELINED = "-c 1 -m 128";
  private static final int WARM_UP_ROUNDS = 3;

  @Option(
      names = "--seconds",
      converter = Positive.class,
      description = "Length of each period of requests.")
  private int seconds = 10;

  @Override
  protected void measure(Workspace workspace) throws IOException, InterruptedException {
    workspace.run(command("h2load", "--version"));
    workspace.run(
        jvm(
            org.openjdk.jmh.Main.class,
            "-f 1 -wi 3 -i 5 -w 1 -r 1 -foe true -rf text -rff result"));
    System.out.print(Files.readString(workspace.directory().resolve("result")));

    var store =
        CairnCluster.playground(workspace, "--separate-processes").statusEndpoints().getFirst();
    for (int round = 0; round < WARM_UP_ROUNDS; round++) {
      request(workspace, store, SEQUENTIAL);
      request(workspace, store, PIPELINED);
    }
    sleepSeconds(seconds);
    double before = cpuSeconds(store);
    sleepSeconds(seconds);
    double idle = cpuSeconds(store) - before;
    System.out.printf("idle store: %s%n", share(idle));
    for (var flags : List.of(SEQUENTIAL + " --rps 2500", PIPELINED + " --rps 10000")) {
      before = cpuSeconds(store);
      var rate = find("[0-9.]+ req/s", request(workspace, store, flags)).group();
      System.out.printf("%s, %s: %s more%n", rate, flags, share(cpuSeconds(store) - before - idle));
    }
  }

  private String request(Workspace workspace, Endpoint store, String flags) throws IOException {
    return workspace.run(
        command("h2load", "--h1 -D %d %s http://%s/ready".formatted(seconds, flags, store)));
  }

  private static double cpuSeconds(Endpoint store) throws IOException {
    return Endpoint.metric(store.get("/metrics"), "process_cpu_seconds_total");
  }

  private String share(double cpuSeconds) {
    double percent = 100 * cpuSeconds / seconds;
    return "%.1f %% of a core, %.1f %% of the machine"
        .formatted(percent, percent / Runtime.getRuntime().availableProcessors());
  }
}
