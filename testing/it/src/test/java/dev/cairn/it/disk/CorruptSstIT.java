package dev.cairn.it.disk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.client.CairnClient;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.SstFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A corrupt SST file of one store is found in each possible way. The process must keep running,
/// clients must get right answers, and only the Region in that file may be refetched.
final class CorruptSstIT {
  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(
          RealCluster.withStores(3)
              .storeSettings(
                  "disk.scrub-bytes-per-sec=0B",
                  "rocksdb.defaultcf.level0-file-num-compaction-trigger=20")
              .inProcess(RealCluster::allButTheFirstStore));

  private static final ByteString UNAFFECTED = ByteString.copyFromUtf8("z");

  private static CairnClient client;
  private static Member victim;

  private final Map<String, String> written = new TreeMap<>();
  private long affectedPeer;
  private long unaffectedPeer;

  @BeforeAll
  static void split() {
    var cluster = CLUSTER.cluster();
    cluster.splitAndScatter(List.of("b", "c", "d", "e", "f", "z"));
    client = cluster.cairnClient().connect();
    victim = cluster.stores().getFirst();
  }

  @AfterAll
  static void disconnect() {
    client.close();
  }

  /// Fills the Region that starts at `region`, and returns the stopped victim's file with that
  /// data.
  private Path writeFile(String region) throws IOException {
    for (int i = 0; i < 400; i++) {
      written.put("%s%04d".formatted(region, i), UUID.randomUUID().toString().repeat(3));
    }
    return SstFiles.writeAndStop(
        victim,
        () -> {
          client.raw().batchPut(written);
          awaitEqualReplicas(region);
          affectedPeer = peerOnVictim(ByteString.copyFromUtf8(region));
          unaffectedPeer = peerOnVictim(UNAFFECTED);
        });
  }

  private static long peerOnVictim(ByteString key) {
    return CLUSTER.cluster().replica(victim, key).peer().getId();
  }

  private static void startVictim() {
    victim.process().start();
    CLUSTER.cluster().awaitServing(victim, RealCluster.DEADLINE);
  }

  @Test
  void aReadFindsIt() throws IOException {
    var file = writeFile("b");
    SstFiles.flipByte(file);
    startVictim();

    RealCluster.awaiting("a replica read meets the corruption")
        .untilAsserted(() -> {
          CLUSTER.cluster().channels().retryNow();
          var sum = CLUSTER.cluster().replica(victim, ByteString.copyFromUtf8("b")).checksum();
          assertThat(sum.getRegionError().getServerIsBusy().getReason())
              .contains(file.getFileName() + " of this replica is corrupt");
        });

    assertRepaired("b", file);
  }

  @Test
  void theStartFindsATruncatedFile() throws IOException {
    var file = writeFile("c");
    try (var open = new RandomAccessFile(file.toFile(), "rw")) {
      open.setLength(open.length() / 2);
    }
    victim.process().start();
    assertRepaired("c", file);
  }

  @Test
  void aCompareAndSwapFindsItWhenItIsApplied() throws IOException {
    var file = writeFile("d");
    SstFiles.flipByte(file);
    written.replaceAll((key, value) -> {
      assertThat(client.raw().compareAndSwap(key, value, "new").swapped()).isTrue();
      return "new";
    });
    victim.process().start();

    assertRepaired("d", file);
    assertThat(victim.process().output())
        .contains("a compare-and-swap or an ingest needs a corrupt file");
  }

  @Test
  void theScrubFindsIt() throws IOException {
    var file = writeFile("e");
    startVictim();
    SstFiles.flipByte(file);

    setScrubRate("8MiB");
    assertRepaired("e", file);
    setScrubRate("0B");
  }

  private static void setScrubRate(String rate) {
    victim.post("/config", "{\"disk.scrub-bytes-per-sec\":\"" + rate + "\"}").assertOk();
  }

  private void assertRepaired(String region, Path file) throws IOException {
    var marker = file.resolveSibling("corrupt").resolve(file.getFileName() + ".removed");
    RealCluster.awaiting("the file is removed")
        .failFast("the store has exited", () -> !victim.process().isAlive())
        .until(() -> Files.exists(marker));
    awaitEqualReplicas(region);
    written.forEach((key, value) -> assertThat(client.raw().get(key)).contains(value));
    assertThat(file).doesNotExist();
    assertThat(peerOnVictim(ByteString.copyFromUtf8(region))).isNotEqualTo(affectedPeer);
    assertThat(peerOnVictim(UNAFFECTED)).isEqualTo(unaffectedPeer);
    assertThat(victim.metric("cairn_corrupt_files{state=\"in_use\"}")).isZero();
    assertThat(victim.metric("cairn_corrupt_files{state=\"removed\"}")).isPositive();
    assertThat(victim.metric("tikv_critical_error_total{type=\"sst_corruption\"}")).isPositive();
  }

  private void awaitEqualReplicas(String region) {
    CLUSTER.cluster().awaitReplicated();
    RealCluster.awaiting("the same data on all replicas")
        .untilAsserted(() -> {
          CLUSTER.cluster().channels().retryNow();
          var sums =
              CLUSTER.cluster().replicas(ByteString.copyFromUtf8(region)).stream()
                  .map(replica -> replica.checksum())
                  .toList();
          assertThat(sums)
              .hasSize(3)
              .allMatch(sum -> sum.getTotalKvs() == written.size() && sum.equals(sums.getFirst()));
        });
  }
}
