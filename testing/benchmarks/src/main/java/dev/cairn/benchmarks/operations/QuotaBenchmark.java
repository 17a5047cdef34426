package dev.cairn.benchmarks.operations;

import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.FixedRate;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.harness.WorkspaceBenchmark;
import dev.cairn.client.CairnClient;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Two keyspaces put small values at fixed rates with the Java client, which retries a rejected put
/// until its timeout. One has a quota, and offers first most of it and then ten times as much.
@Command(name = "quota", description = "A tenant at ten times its quota, beside another.")
public final class QuotaBenchmark extends WorkspaceBenchmark {
  private static final int FACTOR = 10;
  private static final int NEIGHBOUR_PUTS_PER_SECOND = 100;
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /// One unit, and a request of about 50 bytes.
  private static final double UNITS_PER_PUT = 1.05;

  @Option(names = "--quota", converter = Positive.class, description = "Request units per second.")
  private int quota = 100;

  @Option(names = "--seconds", converter = Positive.class, description = "Length of each phase.")
  private int seconds = 20;

  @Override
  protected void measure(Workspace workspace) throws IOException, InterruptedException {
    var cluster =
        CairnCluster.start(
            workspace, "", "--set storage.api-version=2 --set storage.enable-ttl=true");
    cluster.run("ctl keyspace create limited");
    cluster.run("ctl keyspace create neighbour");
    try (var limited = connect(cluster, "limited");
        var neighbour = connect(cluster, "neighbour")) {
      phase("warm-up without a quota", limited, neighbour, FACTOR);
      cluster.run("ctl quota set --keyspace limited " + quota);
      phase("warm-up", limited, neighbour, FACTOR);
      for (int round = 0; round < 2; round++) {
        phase("within the quota", limited, neighbour, 0.9);
        phase("beyond the quota", limited, neighbour, FACTOR);
      }
    }
  }

  private static CairnClient connect(CairnCluster cluster, String keyspace) {
    return CairnClient.builder(cluster.pd()).keyspace(keyspace).timeout(TIMEOUT).connect();
  }

  private void phase(String name, CairnClient limited, CairnClient neighbour, double factor) {
    var other = CompletableFuture.supplyAsync(() -> offer(neighbour, NEIGHBOUR_PUTS_PER_SECOND));
    double served =
        offer(limited, factor * quota / UNITS_PER_PUT).getTotalCount() * UNITS_PER_PUT / seconds;
    var latencies = other.join();
    System.out.printf(
        "%s: offered %.0f RU/s, served %.0f; neighbour: p50 %.1f ms, p99 %.1f ms, %d failed%n",
        name,
        factor * quota,
        served,
        latencies.getValueAtPercentile(50) / 1e6,
        latencies.getValueAtPercentile(99) / 1e6,
        (long) NEIGHBOUR_PUTS_PER_SECOND * seconds - latencies.getTotalCount());
  }

  private Histogram offer(CairnClient client, double perSecond) {
    return FixedRate.offer(perSecond, seconds, i -> client.raw().async().put("key" + i, "value"));
  }
}
