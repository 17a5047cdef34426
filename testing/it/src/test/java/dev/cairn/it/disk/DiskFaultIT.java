package dev.cairn.it.disk;

import static dev.cairn.it.cluster.DiskFaults.awaitDiskCheck;
import static dev.cairn.it.cluster.DiskFaults.flag;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.ClusterOptions;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.TestSize;
import dev.cairn.it.load.Load;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.tikv.shade.com.google.protobuf.ByteString;

/// Disk faults injected below the JVM (deploy/drill/stall.c), under the official client with its
/// default timeouts. It asserts what happens and writes how fast to `target/disk-faults.txt`.
///
/// The full tier only lets one disk hang, with thresholds and timeouts that suit a busy machine.
@Tag("seeded")
@EnabledOnOs(OS.LINUX)
final class DiskFaultIT {
  private static final Path REPORT = Path.of("target", "disk-faults.txt");
  private static final String CALLS = "calls";
  private static final int REGIONS = TestSize.of(6, 18);
  private static final int KEYS_PER_REGION = TestSize.of(100, 2_000);
  private static final int CLIENTS = TestSize.of(6, 16);
  private static final ByteString VALUE = ByteString.copyFrom(new byte[1_000]);

  @RegisterExtension
  static final ClusterExtension CLUSTER = new ClusterExtension(DiskFaultIT::options);

  private final Load load = new Load();
  private final List<String> report =
      new ArrayList<>(List.of("each second: operations/leaders on the store/its readiness"));

  private static ClusterOptions options() {
    assumeTrue(ExternalProgram.isInstalled("cc"), "cc is not installed");
    // The cache is smaller than the data, so that gets read SST files.
    var options =
        RealCluster.withStores(3).diskFaults().storeSettings("storage.block-cache.capacity=16MiB");
    return TestSize.IS_SOAK
        ? options
        : options
            .storeSettings("disk.slow-threshold=2s", "disk.hang-threshold=3s")
            .inProcess(RealCluster::pds);
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("key" + (1_000_000 + number));
  }

  @Test
  void leadersLeaveAFaultyDiskButNotEquallySlowOnes() throws IOException, InterruptedException {
    var cluster = CLUSTER.cluster();
    fill(cluster);
    try (var client =
            TestSize.IS_SOAK
                ? OfficialClient.connectWithDefaults(cluster.pdAddresses())
                : OfficialClient.connectWithShortTimeout(cluster.pdAddresses());
        load) {
      for (int i = 0; i < CLIENTS; i++) {
        load.addThrottled("client-" + i, () -> load.attempt(CALLS, () -> call(client)));
      }
      load.start();
      if (TestSize.IS_SOAK) {
        measureEveryFault();
      } else {
        load.awaitMore(CALLS, 50);
        var store =
            load.awaiting("a store with leaders")
                .until(DiskFaultIT::busiestStore, found -> found.leaders() > 0);
        Files.writeString(flag(store), "all");
        awaitEvictionAndRepair(store);
      }
    }
    load.check();
  }

  private void measureEveryFault() throws IOException, InterruptedException {
    Thread.sleep(Duration.ofSeconds(30));
    failAllDisks("200");
    failAllDisks("all");
    failOneDisk("syncs take 200 ms longer", "200");
    failOneDisk("the disk hangs", "all");
    failOneDisk("SST reads hang", "read");
    CLUSTER.cluster().pd().process().kill();
    // If reads hang too, this client drops its cached routes and needs PD.
    failOneDisk("writes hang while PD is down", "hang");
  }

  private static void fill(RealCluster cluster) {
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

  private static void call(OfficialClient client) {
    var random = ThreadLocalRandom.current();
    var key = key(random.nextInt(REGIONS * KEYS_PER_REGION));
    if (random.nextBoolean()) {
      client.raw().put(key, VALUE);
    } else {
      assertThat(client.raw().get(key)).as(key.toStringUtf8()).contains(VALUE);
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
    var store = busiestStore();
    report.add(fault + "\n  before: " + sample(store, 5));
    long errors = load.progress().of(Load.FAILED_CALLS);
    Files.writeString(flag(store), mode);
    report.add("  during: " + sample(store, 12));
    report.add("  errors: " + (load.progress().of(Load.FAILED_CALLS) - errors));
    Files.write(REPORT, report);
    awaitEvictionAndRepair(store);
  }

  private static Member busiestStore() {
    return Collections.max(CLUSTER.cluster().stores(), Comparator.comparingInt(Member::leaders));
  }

  private void awaitEvictionAndRepair(Member store) throws IOException {
    awaitDiskCheck(store, 503);
    RealCluster.awaiting("no leader on " + store.name()).until(() -> store.leaders() == 0);
    load.awaitMore(CALLS, TestSize.of(100, 1_001));
    Files.delete(flag(store));
    awaitDiskCheck(store, 200);
  }

  /// For each second: operations, the store's leaders, and the status of its disk check.
  private List<String> sample(Member store, int seconds) throws InterruptedException {
    var samples = new ArrayList<String>();
    long start = System.nanoTime();
    long before = load.progress().of(CALLS);
    for (int second = 1; second <= seconds; second++) {
      Thread.sleep(Duration.ofSeconds(second).minusNanos(System.nanoTime() - start));
      long calls = load.progress().of(CALLS);
      samples.add(
          (calls - before) + "/" + store.leaders() + "/" + store.status("/ready/disk-latency"));
      before = calls;
    }
    return samples;
  }
}
