package dev.cairn.benchmarks.throughput;

import static dev.cairn.benchmarks.harness.Commands.command;

import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.harness.WorkspaceBenchmark;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Finds the peak rate of batched puts of 1 KiB in a closed loop, then offers three times that in
/// an open loop. Goodput is the rate of successful responses within the timeout.
///
/// The servers are confined to half of the cores. Otherwise the load generator could not offer
/// three times their capacity, and would take CPU from them at the higher rate.
@Command(name = "overload", description = "Puts at three times the peak rate.")
public final class OverloadBenchmark extends WorkspaceBenchmark {
  private static final int FACTOR = 3;
  private static final int TIMEOUT_SECONDS = 1;

  @Mixin private final Settings settings = new Settings();

  @Override
  protected void measure(Workspace workspace) throws IOException, InterruptedException {
    var cluster = settings.startCluster(workspace, "");
    int cores = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    for (var server : workspace.servers()) {
      workspace.run(command("taskset", "-a -c -p 0-%d %d".formatted(cores - 1, server.pid())));
    }
    var load =
        "--batch --value-size 1024 --keys %d --pd %s".formatted(settings.keys(), cluster.pd());
    System.out.printf(
        "overload: 1 KiB puts over %,d keys, timeout %d s, servers on %d core(s)%n",
        settings.keys(), TIMEOUT_SECONDS, cores);
    double peak = 0;
    int warmUp = settings.firstWarmUpSeconds();
    for (int callers : List.of(256, 2048)) {
      var run =
          BenchRun.of(
              workspace,
              warmUp,
              Math.ceilDiv(settings.seconds(), 2),
              load + " --callers " + callers);
      System.out.printf(
          "  %,d callers: %,.0f/s; the servers use %.2f cores; errors %s%n",
          callers, run.perSecond(), run.serverCores(), run.errors());
      peak = Math.max(peak, run.perSecond());
      warmUp = settings.warmUpSeconds();
    }
    var flags =
        "%s --rate %d --timeout %d".formatted(load, Math.round(FACTOR * peak), TIMEOUT_SECONDS);
    report(cluster, BenchRun.of(workspace, warmUp, settings.seconds(), flags), peak);
  }

  private static void report(CairnCluster cluster, BenchRun run, double peak) {
    System.out.printf(
        "  offered %,.0f/s (%.2f times the peak): goodput %,.0f/s, %.0f %% of the peak; the servers use %.2f cores%n",
        run.offeredPerSecond(),
        run.offeredPerSecond() / peak,
        run.perSecond(),
        100 * run.perSecond() / peak,
        run.serverCores());
    System.out.printf("  each second: %s%n", Arrays.toString(run.eachSecond()));
    System.out.printf(
        "  successes: p50 %.0f ms, p99 %.0f ms; errors %s%n",
        run.millis("p50"), run.millis("p99"), run.errors());
    System.out.printf(
        "  resident memory of the stores: %s MiB at the start, %s in the middle, %s at the end%n",
        resident(cluster, run, 0), resident(cluster, run, 0.5), resident(cluster, run, 1));
  }

  private static List<Long> resident(CairnCluster cluster, BenchRun run, double share) {
    long millis = run.startMillis() + Math.round(share * run.seconds() * 1000);
    var byServer = run.usage().nearest(millis).residentMib();
    return cluster.stores().stream()
        .map(store -> Objects.requireNonNull(byServer.get(store.process().name())))
        .toList();
  }
}
