package dev.cairn.it.disk;

import static dev.cairn.it.cluster.DiskFaults.awaitDiskCheck;
import static dev.cairn.it.cluster.DiskFaults.flag;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.tikv.shade.com.google.protobuf.ByteString;

/// Disk faults injected below the JVM (deploy/drill/stall.c), under the official client with its
/// default timeouts. It asserts what happens and writes how fast to `target/disk-faults.txt`.
@Tag("soak")
final class DiskFaultIT {
  private static final Path REPORT = Path.of("target", "disk-faults.txt");
  private static final int REGIONS = 18;
  private static final int KEYS_PER_REGION = 2_000;
  private static final int CLIENTS = 16;
  private static final ByteString VALUE = ByteString.copyFrom(new byte[1_000]);

  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(
          RealCluster.withStores(3)
              .diskFaults()
              // The cache is smaller than the data, so that gets read SST files.
              .storeSettings("storage.block-cache.capacity=16MiB"));

  private final LongAdder completed = new LongAdder();
  private final LongAdder errors = new LongAdder();
  private final LongAdder wrongValues = new LongAdder();
  private final List<String> report =
      new ArrayList<>(List.of("each second: operations/leaders on the store/its readiness"));
  private volatile boolean stopping;

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("key" + (1_000_000 + number));
  }

  @Test
  void leadersLeaveAFaultyDiskButNotEquallySlowOnes() throws IOException, InterruptedException {
    var cluster = CLUSTER.cluster();
    load(cluster);
    try (var client = OfficialClient.connectWithDefaults(cluster.pdAddresses());
        var threads = Executors.newFixedThreadPool(CLIENTS)) {
      try {
        IntStream.range(0, CLIENTS).forEach(_ -> threads.execute(() -> work(client)));
        Thread.sleep(Duration.ofSeconds(30));
        failAllDisks("200");
        failAllDisks("all");
        failOneDisk("syncs take 200 ms longer", "200");
        failOneDisk("the disk hangs", "all");
        failOneDisk("SST reads hang", "read");
        cluster.pd().process().kill();
        // If reads hang too, this client drops its cached routes and needs PD.
        failOneDisk("writes hang while PD is down", "hang");
      } finally {
        stopping = true;
      }
    }
    assertThat(wrongValues.sum()).isZero();
  }

  private static void load(RealCluster cluster) {
    cluster.splitAndScatter(
        IntStream.range(1, REGIONS)
            .mapToObj(region -> key(region * KEYS_PER_REGION).toStringUtf8())
            .toList());
    try (var client = cluster.client()) {
      for (int first = 0; first < REGIONS * KEYS_PER_REGION; first += KEYS_PER_REGION) {
        client
            .raw()
            .batchPut(
                IntStream.range(first, first + KEYS_PER_REGION)
                    .boxed()
                    .collect(Collectors.toMap(DiskFaultIT::key, _ -> VALUE)));
      }
    }
  }

  private void work(OfficialClient client) {
    var random = new SplittableRandom();
    while (!stopping) {
      var key = key(random.nextInt(REGIONS * KEYS_PER_REGION));
      try {
        if (random.nextBoolean()) {
          client.raw().put(key, VALUE);
        } else if (!client.raw().get(key).equals(Optional.of(VALUE))) {
          wrongValues.increment();
        }
        completed.increment();
      } catch (RuntimeException _) {
        errors.increment();
      }
    }
  }

  private static void failAllDisks(String mode) throws IOException, InterruptedException {
    var stores = CLUSTER.cluster().stores();
    for (var store : stores) {
      Files.writeString(flag(store), mode);
    }
    stores.forEach(store -> awaitDiskCheck(store, 503));
    Thread.sleep(Duration.ofSeconds(4));
    for (var store : stores) {
      Files.delete(flag(store));
    }
    for (var store : stores) {
      awaitDiskCheck(store, 200);
      assertThat(store.metric("cairn_leader_evictions_total{pending_conf_change=\"false\"}"))
          .isZero();
      assertThat(store.leaders()).isPositive();
    }
  }

  private void failOneDisk(String fault, String mode) throws IOException, InterruptedException {
    Thread.sleep(Duration.ofSeconds(5));
    var store =
        CLUSTER.cluster().stores().stream()
            .max(Comparator.comparingInt(Member::leaders))
            .orElseThrow();
    report.add(fault + "\n  before: " + sample(store, 5));
    errors.reset();
    Files.writeString(flag(store), mode);
    report.add("  during: " + sample(store, 12) + "\n  errors: " + errors.sum());
    Files.write(REPORT, report);
    awaitDiskCheck(store, 503);
    RealCluster.awaiting("no leader on " + store.name()).until(() -> store.leaders() == 0);
    long before = completed.sum();
    RealCluster.awaiting("requests succeed").until(() -> completed.sum() > before + 1_000);
    Files.delete(flag(store));
    awaitDiskCheck(store, 200);
  }

  /// For each second: operations, the store's leaders, and the status of its disk check.
  private List<String> sample(Member store, int seconds) throws InterruptedException {
    var samples = new ArrayList<String>();
    long start = System.nanoTime();
    completed.reset();
    for (int second = 1; second <= seconds; second++) {
      Thread.sleep(Duration.ofSeconds(second).minusNanos(System.nanoTime() - start));
      samples.add(
          completed.sumThenReset()
              + "/"
              + store.leaders()
              + "/"
              + store.status("/ready/disk-latency"));
    }
    return samples;
  }
}
