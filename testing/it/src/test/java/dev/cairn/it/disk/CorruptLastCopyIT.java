package dev.cairn.it.disk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.SstFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// A compaction meets a corrupt file on the only store. Nothing may be dropped.
final class CorruptLastCopyIT {
  @TempDir private static Path directory;

  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(() ->
          RealCluster.withStores(1)
              .storeFlags("--config", writeConfig(20).toString())
              .inProcess(RealCluster::pds));

  private static Path writeConfig(int compactionTrigger) {
    try {
      return Files.writeString(
          directory.resolve("store.toml"),
          """
          disk.scrub-bytes-per-sec = "0B"
          rocksdb.defaultcf.level0-file-num-compaction-trigger = %d
          """
              .formatted(compactionTrigger));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void theStoreServesWhatItCanReadUntilTheFileIsRestored() throws IOException {
    var cluster = CLUSTER.cluster();
    var store = cluster.stores().getFirst();
    var written = new TreeMap<String, String>();
    for (int i = 0; i < 400; i++) {
      written.put("k%04d".formatted(i), UUID.randomUUID().toString().repeat(3));
    }
    try (var client = cluster.cairnClient().connect()) {
      var file = SstFiles.writeAndStop(store, () -> client.raw().batchPut(written));
      cluster.start();
      written.put("k0200", "overwritten");
      client.raw().put("k0200", "overwritten");
      store.process().stop(RealCluster.DEADLINE);
      SstFiles.flipByte(file);
      // A compaction of the two files is now due as soon as the engine opens.
      writeConfig(2);

      store.process().start();
      // The file may be reported before the restart, by a server that is about to close.
      RealCluster.awaiting("the store serves after a restart within its process")
          .failFast("the store has exited", () -> !store.process().isAlive())
          .until(() -> {
            var log = store.process().output();
            int restart = log.lastIndexOf("restarting the store within this process");
            return restart >= 0 && log.indexOf("store is serving", restart) >= 0;
          });
      RealCluster.awaiting("the file is reported")
          .ignoreExceptions()
          .failFast("the store has exited", () -> !store.process().isAlive())
          .until(() -> store.metric("cairn_corrupt_files{state=\"in_use\"}") == 1);
      cluster.awaitLeader(ByteString.EMPTY);

      client.raw().put("new", "value");
      assertThat(client.raw().get("new")).contains("value");
      var replica = cluster.replica(store, ByteString.EMPTY);
      int refused = 0;
      for (var pair : written.entrySet()) {
        var response = replica.get(ByteString.copyFromUtf8(pair.getKey()));
        if (response.hasRegionError()) {
          assertThat(response.getRegionError().toString()).contains(file.getFileName().toString());
          refused++;
        } else {
          assertThat(response.getValue().toStringUtf8()).isEqualTo(pair.getValue());
        }
      }
      assertThat(refused).isBetween(1, written.size() / 2);
      RealCluster.awaiting("readiness reports it")
          .until(() -> store.status("/ready") == 200 && store.status("/ready?level=full") != 200);

      store.process().stop(RealCluster.DEADLINE);
      SstFiles.flipByte(file);
      cluster.start();
      written.forEach((key, value) -> assertThat(client.raw().get(key)).contains(value));
      assertThat(store.metric("cairn_corrupt_files{state=\"in_use\"}")).isZero();
    }
  }
}
