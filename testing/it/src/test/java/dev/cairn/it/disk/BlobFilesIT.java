package dev.cairn.it.disk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.SstFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Large values in blob files: their Region splits by size, and a replica with a corrupt blob file
/// is replaced through a snapshot.
final class BlobFilesIT {
  private static final int KEYS = 400;

  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(
          RealCluster.withStores(3)
              .storeSettings(
                  "rocksdb.min-blob-size=16KiB",
                  "rocksdb.defaultcf.write-buffer-size=1MiB",
                  "coprocessor.region-split-size=4MiB",
                  "disk.scrub-interval=1s")
              .inProcess(RealCluster::allButTheFirstStore));

  private static byte[] key(int i) {
    return "k%04d".formatted(i).getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] value(int i) {
    var value = new byte[32 << 10];
    new Random(i).nextBytes(value);
    return value;
  }

  private static List<Path> blobFiles(Member store) throws IOException {
    try (var files = Files.list(store.dataDir().resolve("db"))) {
      return files.filter(file -> file.toString().endsWith(".blob")).sorted().toList();
    }
  }

  @Test
  void regionsSplitAndACorruptFileIsReplaced() throws IOException {
    var cluster = CLUSTER.cluster();
    var victim = cluster.stores().getFirst();
    try (var client = cluster.cairnClient().connect()) {
      RealCluster.awaiting("the format level allows blob files")
          .until(() -> {
            for (int i = 0; i < 8; i++) {
              client.raw().put(key(0), value(0));
            }
            return !blobFiles(victim).isEmpty();
          });
      for (int i = 0; i < KEYS; i++) {
        client.raw().put(key(i), value(i));
      }
      RealCluster.awaiting("a split")
          .untilAsserted(() ->
              assertThat(cluster.replica(victim, ByteString.copyFrom(key(0))).peer())
                  .isNotEqualTo(
                      cluster.replica(victim, ByteString.copyFrom(key(KEYS - 1))).peer()));

      var files = blobFiles(victim);
      var file = files.get(files.size() / 2);
      SstFiles.flipByte(file);

      var marker = file.resolveSibling("corrupt").resolve(file.getFileName() + ".removed");
      RealCluster.awaiting("the file is removed")
          .failFast("the store has exited", () -> !victim.process().isAlive())
          .until(() -> Files.exists(marker) && !Files.exists(file));
      cluster.awaitReplicated();
      for (int i = 0; i < KEYS; i++) {
        assertThat(client.raw().get(key(i)).orElseThrow()).isEqualTo(value(i));
      }
      for (int i = 0; i < KEYS; i += 20) {
        awaitEqualReplicas(ByteString.copyFrom(key(i)));
      }
    }
  }

  private static void awaitEqualReplicas(ByteString key) {
    RealCluster.awaiting("the same data on all replicas")
        .untilAsserted(() -> {
          CLUSTER.cluster().channels().retryNow();
          var sums =
              CLUSTER.cluster().replicas(key).stream().map(replica -> replica.checksum()).toList();
          assertThat(sums)
              .hasSize(3)
              .allMatch(sum -> sum.getTotalKvs() > 0 && sum.equals(sums.getFirst()));
        });
  }
}
