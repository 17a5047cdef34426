package dev.cairn.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.Replica;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import kvproto.kvrpcpb.RawDeleteRangeRequest;
import kvproto.kvrpcpb.RawDeleteRequest;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.RawPutResponse;
import org.junit.jupiter.api.Test;

/// Fills a store's disk, which is a small tmpfs. Skipped where mounting is not permitted.
final class FullDiskIT {
  private static final int MIB = 1 << 20;
  private static final int DISK_MIB = 512;
  private static final int RESERVE_MIB = 48;
  private static final ByteString KEY = ByteString.copyFromUtf8("before the disk was full");
  private static final ByteString VALUE = random(256 << 10);

  /// A test body; `disk` is the store's data directory.
  private interface Scenario {
    void run(RealCluster cluster, Path disk) throws IOException;
  }

  private static void onSmallDisk(int reserveMib, Scenario scenario)
      throws IOException, InterruptedException {
    var options =
        List.of(
            "--set",
            "storage.reserve-space=" + reserveMib + "MiB",
            "--set",
            "raft-engine.target-file-size=8MiB",
            "--set",
            "raftstore.raft-log-gc-size-limit=16MiB",
            "--set",
            "rocksdb.write-buffer-limit=16MiB",
            // More than the disk holds: the tests send every request with the first epoch.
            "--set",
            "coprocessor.region-split-size=1GiB");
    try (var cluster = new RealCluster(1, options)) {
      var store = cluster.stores().getFirst();
      var disk = Files.createDirectories(store.dataDir());
      assumeTrue(
          run("mount", "-t", "tmpfs", "-o", "size=" + DISK_MIB + "m", "tmpfs", disk.toString()),
          "this system does not let the test mount a file system");
      try {
        cluster.start();
        scenario.run(cluster, disk);
      } catch (Throwable failure) {
        failure.addSuppressed(new AssertionError(store.process().logTail(60)));
        throw failure;
      } finally {
        store.process().close();
        assertThat(run("umount", disk.toString())).isTrue();
      }
    }
  }

  @Test
  void writesAreRefusedUntilSpaceIsFreedButReadsAndDeletesSucceed()
      throws IOException, InterruptedException {
    onSmallDisk(RESERVE_MIB, FullDiskIT::fillAndFree);
  }

  private static void fillAndFree(RealCluster cluster, Path disk) throws IOException {
    var store = cluster.stores().getFirst();
    var replica = cluster.replica(store, ByteString.EMPTY);
    assertThat(put(replica, KEY, KEY).hasRegionError()).isFalse();
    assertThat(put(replica, key(0), KEY).hasRegionError()).isFalse();

    long free = Files.getFileStore(disk).getUsableSpace();
    var ballast = disk.resolve("ballast");
    Files.write(ballast, new byte[(int) (free - RESERVE_MIB * MIB * 3L / 4)]);
    RealCluster.awaiting("writes refused because the disk is almost full")
        .until(() -> put(replica, key(1), KEY).getRegionError().hasDiskFull());
    var error = put(replica, key(1), KEY).getRegionError();
    assertThat(error.getDiskFull().getStoreIdList()).containsExactly(replica.peer().getStoreId());
    assertThat(error.getDiskFull().getReason()).contains("disk");
    assertThat(replica.get(KEY).getValue()).isEqualTo(KEY);
    assertThat(delete(replica, key(0))).isTrue();
    assertThat(replica.get(key(0)).getNotFound()).isTrue();
    assertThat(store.process().isAlive()).isTrue();

    Files.delete(ballast);
    RealCluster.awaiting("writes served again")
        .until(() -> !put(replica, key(1), KEY).hasRegionError());
    assertThat(replica.get(KEY).getValue()).isEqualTo(KEY);
  }

  @Test
  void deletingDataFreesSpace() throws IOException, InterruptedException {
    onSmallDisk(RESERVE_MIB, FullDiskIT::fillAndDelete);
  }

  private static void fillAndDelete(RealCluster cluster, Path disk) {
    var replica = cluster.replica(cluster.stores().getFirst(), ByteString.EMPTY);
    int keys = 0;
    while (!put(replica, key(keys), VALUE).getRegionError().hasDiskFull()) {
      keys++;
    }
    assertThat(keys).isGreaterThan(DISK_MIB / 4);
    var response =
        replica
            .stub()
            .rawDeleteRange(
                RawDeleteRangeRequest.newBuilder()
                    .setContext(replica.leaderContext())
                    .setStartKey(key(0))
                    .setEndKey(key(keys))
                    .build());
    assertThat(response.getError()).isEmpty();
    assertThat(response.hasRegionError()).isFalse();
    RealCluster.awaiting("disk space is reclaimed")
        .until(() -> !put(replica, KEY, VALUE).hasRegionError());
    assertThat(disk.toFile().getUsableSpace()).isGreaterThan((long) RESERVE_MIB * MIB);
  }

  @Test
  void aDiskThatIsReallyFullStopsTheStoreAndNothingAcknowledgedIsLost()
      throws IOException, InterruptedException {
    onSmallDisk(0, FullDiskIT::fillCompletely);
  }

  private static void fillCompletely(RealCluster cluster, Path disk) throws IOException {
    var store = cluster.stores().getFirst();
    var replica = cluster.replica(store, ByteString.EMPTY);
    long free = Files.getFileStore(disk).getUsableSpace();
    var ballast = disk.resolve("ballast");
    Files.write(ballast, new byte[(int) (free - 60L * MIB)]);
    var acknowledged = putUntilItStops(replica);
    RealCluster.awaiting("the store has stopped").until(() -> !store.process().isAlive());
    assertThat(store.process().logTail(60)).containsIgnoringCase("no space left");
    assertThat(acknowledged).isNotEmpty();

    Files.delete(ballast);
    cluster.start();
    awaitServing(cluster, store, acknowledged.getFirst());
    var again = cluster.replica(store, ByteString.EMPTY);
    for (ByteString key : acknowledged) {
      assertThat(again.get(key).getValue()).isEqualTo(VALUE);
    }
  }

  private static List<ByteString> putUntilItStops(Replica replica) {
    var acknowledged = new ArrayList<ByteString>();
    try {
      while (!put(replica, key(acknowledged.size()), VALUE).hasRegionError()) {
        acknowledged.add(key(acknowledged.size()));
      }
    } catch (StatusRuntimeException stopped) {
      assertThat(stopped.getStatus().getDescription()).isNotNull();
    }
    return acknowledged;
  }

  private static void awaitServing(RealCluster cluster, Member store, ByteString key) {
    RealCluster.awaiting("the store serves again")
        .until(() -> !cluster.replica(store, ByteString.EMPTY).get(key).hasRegionError());
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("k%08d".formatted(number));
  }

  private static ByteString random(int bytes) {
    byte[] value = new byte[bytes];
    new Random(5).nextBytes(value);
    return ByteString.copyFrom(value);
  }

  private static RawPutResponse put(Replica replica, ByteString key, ByteString value) {
    return replica
        .stub()
        .rawPut(
            RawPutRequest.newBuilder()
                .setContext(replica.leaderContext())
                .setKey(key)
                .setValue(value)
                .build());
  }

  private static boolean delete(Replica replica, ByteString key) {
    var response =
        replica
            .stub()
            .rawDelete(
                RawDeleteRequest.newBuilder()
                    .setContext(replica.leaderContext())
                    .setKey(key)
                    .build());
    return response.getError().isEmpty() && !response.hasRegionError();
  }

  private static boolean run(String... command) throws IOException, InterruptedException {
    var process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    return process.waitFor(30, TimeUnit.SECONDS) && process.exitValue() == 0;
  }
}
