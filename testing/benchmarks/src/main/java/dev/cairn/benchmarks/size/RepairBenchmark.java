package dev.cairn.benchmarks.size;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.benchmarks.harness.Benchmark.Positive;
import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Load;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.harness.WorkspaceBenchmark;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Kills one of three stores, and times the rebuilding of its replicas on a fourth. A few callers
/// write meanwhile.
@Command(
    name = "repair",
    description = "Rebuilding a dead store's replicas, and the latency meanwhile.")
public final class RepairBenchmark extends WorkspaceBenchmark {
  private static final String STORE_FLAGS = "--set memory-usage-limit=2GiB";
  private static final int PAIRS_PER_MIB = 1024;
  private static final int CALLERS = 2;
  private static final int NORMAL_SECONDS = 30;
  private static final Duration TIMEOUT = Duration.ofHours(1);

  @Option(names = "--regions", converter = Positive.class, description = "Number of Regions.")
  private int regions = 24;

  @Option(
      names = "--region-mib",
      converter = Positive.class,
      description = "Size of a Region, of incompressible pairs.")
  private int regionMib = 64;

  @Option(names = "--idle", description = "Runs no calls during the repair.")
  private boolean isIdle;

  @Override
  protected void measure(Workspace workspace) throws IOException, InterruptedException {
    var cluster =
        CairnCluster.start(
            workspace,
            "--set schedule.region-schedule-limit=0 --set schedule.hot-region-schedule-limit=0",
            STORE_FLAGS);
    try (var client = CairnClient.connect(cluster.pd())) {
      fill(cluster, client);
      var dead = cluster.stores().getFirst();
      cluster.startStores(1, STORE_FLAGS, Map.of());
      workspace.killServer(dead.process());
      try (var load =
          new Load(isIdle ? 0 : CALLERS, Load.keys(), key -> client.raw().put(key, key))) {
        sleepSeconds(NORMAL_SECONDS);
        var _ = load.report();
        sleepSeconds(isIdle ? 0 : NORMAL_SECONDS);
        System.out.println("before: " + load.report());
        cluster.run("ctl config set max-store-down-time 25s");
        var _ = load.report();
        double seconds = awaitRepair(cluster, dead);
        System.out.println("during: " + load.report());
        System.out.printf(
            "%d Regions of %d MiB in %.0f s: %.0f MiB/s%n",
            regions, regionMib, seconds, regions * regionMib / seconds);
      }
    }
  }

  private void fill(CairnCluster cluster, CairnClient client) throws IOException {
    var prefixes = IntStream.range(0, regions).mapToObj("r%05d/"::formatted).toList();
    cluster.run("ctl split " + String.join(" ", prefixes));
    for (var prefix : prefixes) {
      IntStream.range(0, regionMib)
          .parallel()
          .forEach(mib -> client.raw().batchPut(pairs(prefix + mib + "/")));
    }
  }

  private static List<KeyValue> pairs(String prefix) {
    var pairs = new ArrayList<KeyValue>();
    for (int i = 0; i < PAIRS_PER_MIB; i++) {
      byte[] value = new byte[1008];
      ThreadLocalRandom.current().nextBytes(value);
      pairs.add(KeyValue.of((prefix + i).getBytes(UTF_8), value));
    }
    return pairs;
  }

  private static double awaitRepair(CairnCluster cluster, CairnCluster.Store dead)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (secondsSince(start) < TIMEOUT.toSeconds()) {
      if (cluster.registration(dead).status().regionCount() == 0) {
        return secondsSince(start);
      }
      // PD sends no event when a store becomes empty, so this polls.
      Thread.sleep(500);
    }
    throw new IOException("the repair did not end; PD's operators: " + cluster.query("operators"));
  }
}
