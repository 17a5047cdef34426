package dev.cairn.benchmarks.operations;

import static dev.cairn.benchmarks.harness.Commands.cairn;

import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Program;
import dev.cairn.benchmarks.harness.Usage;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.harness.WorkspaceBenchmark;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Measures three PD members under the heartbeats of simulated stores, and how long stores and
/// clients wait when the leader is killed.
@Command(name = "pd-at-scale", description = "PD with many Regions, and its failover.")
public final class PdBenchmark extends WorkspaceBenchmark {
  private static final int WARM_UP_SECONDS = 10;
  private static final int FAILOVER_SECONDS = 30;

  @Option(
      names = "--regions",
      converter = Positive.class,
      description = "Number of simulated Regions.")
  private int regions = 100_000;

  @Option(
      names = "--seconds",
      converter = Positive.class,
      description = "Length of the measurement before the failover.")
  private int seconds = 60;

  @Override
  protected void measure(Workspace workspace) throws IOException, InterruptedException {
    var cluster = new CairnCluster(workspace);
    cluster.startPd(3, "");
    var command =
        cairn(
            "bench pd --pd %s --regions %d --duration %ds"
                .formatted(cluster.pd(), regions, WARM_UP_SECONDS + seconds + FAILOVER_SECONDS));
    // Real stores would have their own CPUs, so the load runs at a lower priority than PD.
    command.addAll(0, List.of("nice", "-n", "19"));
    var load = workspace.start(command);
    awaitRegistered(cluster, load);
    sleepSeconds(WARM_UP_SECONDS);
    Usage.printOver(seconds, cluster.pdMembers());
    System.out.println(find("registered .*", load.output()).group());
    System.out.println(load.logTail(3));

    var leader = cluster.pdLeader();
    int printed = load.output().length();
    workspace.killServer(leader);
    System.out.printf("the leader %s is killed%n", leader.name());
    var output = workspace.finish(load).substring(printed);
    System.out.print(output);
    for (var member : workspace.servers()) {
      member
          .output()
          .lines()
          .filter(line -> line.contains("PD leader is"))
          .forEach(System.out::println);
    }
    System.out.printf(
        "longest waits since the kill: timestamps %.1f s, regions %.1f s, heartbeats %.1f s%n",
        longestSeconds(output, "timestamps"),
        longestSeconds(output, "regions"),
        longestSeconds(output, "heartbeats"));
  }

  private void awaitRegistered(CairnCluster cluster, Program load) {
    while (!load.exitsWithin(Duration.ofSeconds(1))) {
      try {
        if (cluster.regionCount() >= regions) {
          return;
        }
      } catch (IOException _) {
        // The load has not bootstrapped the cluster yet.
      }
    }
    throw load.failureWithLog("exited before PD had all Regions");
  }

  /// The highest latency of a kind of request in the progress lines of `cairn bench pd`.
  private static double longestSeconds(String output, String kind) throws IOException {
    return Pattern.compile(kind + " \\d+, ([\\d.]+) ms")
        .matcher(output)
        .results()
        .mapToDouble(match -> Double.parseDouble(match.group(1)) / 1000)
        .max()
        .orElseThrow(() -> new IOException("the load printed no latency of " + kind));
  }
}
