package dev.cairn.it.disk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.load.Corpus;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Corrupts the Raft log of a stopped store. The store must exit and name the file while the others
/// keep serving, and recover once the file is restored.
final class DamagedFileIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.withStoreProcesses(3);

  private static final int FAILED = 1;

  private static OfficialClient client;

  private Member victim;

  @BeforeAll
  static void writeSomething() {
    client = CLUSTER.cluster().client();
    client.raw().batchPut(Corpus.random("damaged/", 21, 10_000));
  }

  @AfterAll
  static void disconnect() {
    client.close();
  }

  @BeforeEach
  void chooseAFollower() {
    var cluster = CLUSTER.cluster();
    cluster.start();
    // A follower that lags may have nothing durable to damage.
    awaitEqualReplicas();
    var leader = cluster.awaitLeader(ByteString.EMPTY);
    victim =
        cluster.stores().stream().filter(store -> !store.equals(leader)).findFirst().orElseThrow();
  }

  @Test
  void aFlippedByteInTheRaftLogIsFound() {
    // The last batch may hold most of the load, and damage in it looks like a torn write.
    client.raw().batchPut(Corpus.random("later/", 22, 10));
    awaitEqualReplicas();
    victim.process().kill();
    var file = largest(victim.dataDir().resolve("raft"));
    long middle = contentLength(file) / 2;
    flip(file, middle);
    assertRefusedNaming(file.toString());
    flip(file, middle);
    assertRecovers();
  }

  @Tag("soak")
  @Test
  void aTruncatedRaftLogIsFound() {
    victim.process().stop(RealCluster.DEADLINE);
    var file = largest(victim.dataDir().resolve("raft"));
    var whole = read(file);
    write(file, Arrays.copyOf(whole, (int) (contentLength(file) / 2)));
    // A crash may tear the tail of the last segment, but these missing entries were already
    // applied, so they must have been durable.
    assertRefusedNaming("Raft log of region");
    write(file, whole);
    assertRecovers();
  }

  /// Asserts that the store exits after starting, with a last line that contains the text.
  private void assertRefusedNaming(String expected) {
    int before = victim.process().output().length();
    victim.process().start();
    int code = victim.process().awaitExit(RealCluster.DEADLINE);
    var output = victim.process().output().substring(before).strip();
    assertThat(code).as(output).isEqualTo(FAILED);
    assertThat(output.lines().reduce("", (_, line) -> line))
        .startsWith("cairn: ")
        .contains(expected);
    assertOthersServe();
  }

  private void assertOthersServe() {
    var key = org.tikv.shade.com.google.protobuf.ByteString.copyFromUtf8("served on");
    var value =
        org.tikv.shade.com.google.protobuf.ByteString.copyFromUtf8("without " + victim.name());
    client.raw().put(key, value);
    assertThat(client.raw().get(key)).contains(value);
  }

  private void assertRecovers() {
    victim.process().start();
    CLUSTER.cluster().awaitReplicated();
    awaitEqualReplicas();
  }

  private static void awaitEqualReplicas() {
    RealCluster.awaiting("the same data on all replicas")
        .untilAsserted(() -> {
          CLUSTER.cluster().channels().retryNow();
          var sums =
              CLUSTER.cluster().replicas(ByteString.EMPTY).stream()
                  .map(replica -> replica.checksum())
                  .toList();
          assertThat(sums)
              .hasSize(3)
              .allMatch(sum -> !sum.hasRegionError() && sum.equals(sums.getFirst()));
        });
  }

  private static Path largest(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(Files::isRegularFile)
          .max(Comparator.comparingLong(DamagedFileIT::contentLength))
          .orElseThrow();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The file's length without trailing zeros.
  private static long contentLength(Path file) {
    var bytes = read(file);
    int end = bytes.length;
    while (end > 0 && bytes[end - 1] == 0) {
      end--;
    }
    return end;
  }

  private static byte[] read(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void write(Path file, byte[] bytes) {
    try {
      Files.write(file, bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void flip(Path file, long offset) {
    try (var open = new RandomAccessFile(file.toFile(), "rw")) {
      open.seek(offset);
      int old = open.read();
      open.seek(offset);
      open.write(old ^ 0xFF);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
