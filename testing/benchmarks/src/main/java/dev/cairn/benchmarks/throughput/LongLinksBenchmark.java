package dev.cairn.benchmarks.throughput;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.benchmarks.harness.Benchmark;
import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Links;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Writes incompressible data to three stores, and then copies it to a fourth by snapshots.
@Command(
    name = "long-links",
    description = "The rates of replication and snapshots, with and without a delay.")
public final class LongLinksBenchmark extends Benchmark {
  private static final String STORE_FLAGS =
      "--set memory-usage-limit=4GiB --set server.snap-io-max-bytes-per-sec=0";
  private static final int REGIONS = 4;
  private static final int CALLERS = 32;
  private static final int VALUE_BYTES = 16 << 10;
  private static final int TIMEOUT_SECONDS = 600;

  @Option(names = "--round-trips", split = ",", description = "Round-trip times, in ms.")
  private List<Integer> roundTrips = List.of(0, 60);

  @Option(names = "--mib", converter = Positive.class, description = "Size of the data.")
  private int mebibytes = 512;

  @Override
  protected void run() throws IOException, InterruptedException {
    for (int millis : roundTrips) {
      // The nanoseconds make the proxies do the same work without a delay.
      try (var links = new Links(Duration.ofMillis(millis).plusNanos(2));
          var workspace = new Workspace()) {
        var cluster = new CairnCluster(workspace);
        cluster.use(links);
        cluster.startPd(
            1, "--set schedule.region-schedule-limit=0 --set schedule.hot-region-schedule-limit=0");
        cluster.startStores(3, STORE_FLAGS, Map.of());
        cluster.awaitSettled();
        cluster.run("ctl split 1 2 3");
        double writing = write(cluster);
        cluster.startStores(1, STORE_FLAGS, Map.of());
        System.out.printf(
            "round trip of %d ms: writes %.0f MiB/s, snapshots %.0f MiB/s%n",
            millis, mebibytes / writing, mebibytes / addReplicas(cluster));
      }
    }
  }

  /// Returns the seconds taken.
  private double write(CairnCluster cluster) {
    try (var client =
            CairnClient.builder(cluster.pd()).requestTimeout(Duration.ofSeconds(20)).connect();
        var callers = Executors.newFixedThreadPool(CALLERS)) {
      long start = System.nanoTime();
      IntStream.range(0, mebibytes)
          .mapToObj(
              i -> CompletableFuture.runAsync(() -> client.raw().batchPut(mebibyte(i)), callers))
          .toList()
          .forEach(CompletableFuture::join);
      return secondsSince(start);
    }
  }

  private static List<KeyValue> mebibyte(int number) {
    var pairs = new ArrayList<KeyValue>();
    for (int i = 0; i < (1 << 20) / VALUE_BYTES; i++) {
      var value = new byte[VALUE_BYTES - 32];
      ThreadLocalRandom.current().nextBytes(value);
      pairs.add(
          KeyValue.of("%d/%d/%d".formatted(number % REGIONS, number, i).getBytes(UTF_8), value));
    }
    return pairs;
  }

  /// Returns the seconds until all Regions have four voters.
  private static double addReplicas(CairnCluster cluster) throws IOException, InterruptedException {
    cluster.run("ctl store limit all 1000");
    cluster.run("ctl config set max-replicas 4");
    long start = System.nanoTime();
    while (!cluster.regions().stream().allMatch(region -> CairnCluster.voters(region) == 4)) {
      if (secondsSince(start) > TIMEOUT_SECONDS) {
        throw new IOException(
            "the replicas were not added; PD's operators: " + cluster.query("operators"));
      }
      // PD sends no event for this, so it polls.
      Thread.sleep(100);
    }
    return secondsSince(start);
  }
}
