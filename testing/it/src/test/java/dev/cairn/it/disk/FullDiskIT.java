package dev.cairn.it.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.Replica;
import io.grpc.StatusRuntimeException;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import kvproto.kvrpcpb.RawDeleteRangeRequest;
import kvproto.kvrpcpb.RawDeleteRequest;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.RawPutResponse;
import kvproto.pdpb.UpdateGCSafePointRequest;
import org.junit.jupiter.api.Test;

/// Fills a store's disk, which is a small tmpfs. Skipped where mounting is not permitted.
final class FullDiskIT {
  private static final int MIB = 1 << 20;
  private static final int DISK_MIB = 512;
  private static final int RESERVE_MIB = 48;
  private static final int TXN_VALUES = 160;
  private static final ByteString KEY = ByteString.copyFromUtf8("before the disk was full");
  private static final ByteString VALUE = random(256 << 10);

  /// A test body; `disk` is the store's data directory.
  private interface Scenario {
    void run(RealCluster cluster, Path disk) throws IOException;
  }

  private static void onSmallDisk(int reserveMib, Scenario scenario) throws IOException {
    var options =
        RealCluster.withStores(1)
            .storeSettings(
                "storage.reserve-space=" + reserveMib + "MiB",
                "raft-engine.target-file-size=8MiB",
                "raftstore.raft-log-gc-size-limit=16MiB",
                "rocksdb.write-buffer-limit=16MiB",
                // More than the disk holds: the tests send every request with the first epoch.

                "coprocessor.region-split-size=1GiB");
    try (var cluster = options.inProcess(RealCluster::pds).build()) {
      var store = cluster.stores().getFirst();
      var disk = Files.createDirectories(store.dataDir());
      assumeTrue(
          run("mount", "-t", "tmpfs", "-o", "size=" + DISK_MIB + "m", "tmpfs", disk.toString()),
          "this system does not let the test mount a file system");
      try {
        cluster.start();
        scenario.run(cluster, disk);
      } catch (Throwable failure) {
        cluster.addStateTo(failure);
        throw failure;
      } finally {
        store.process().close();
        assertThat(run("umount", disk.toString())).isTrue();
      }
    }
  }

  @Test
  void writesAreRefusedUntilSpaceIsFreedButReadsAndDeletesSucceed() throws IOException {
    onSmallDisk(
        RESERVE_MIB,
        (cluster, disk) -> {
          fillAndFree(cluster, disk);
          deleteInTransactionsAndCollectGarbage(cluster, disk);
        });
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

  private static void deleteInTransactionsAndCollectGarbage(RealCluster cluster, Path disk)
      throws IOException {
    var replica = cluster.replica(cluster.stores().getFirst(), ByteString.EMPTY);
    try (var client = cluster.cairnClient().connect()) {
      var txn = client.txn();
      var keys = IntStream.range(0, TXN_VALUES).mapToObj(i -> key(i).toByteArray()).toList();
      keys.forEach(key -> txn.execute(put -> put.put(key, VALUE.toByteArray())));
      RealCluster.awaiting("values are flushed").until(() -> sstBytes(disk) > 16L * MIB);
      assertThat(prewrite(replica, KEY, txn.timestamp()).hasRegionError()).isFalse();

      RealCluster.awaiting("prewrites of values are refused")
          .until(() -> {
            keepAlmostFull(disk);
            long startTs = txn.timestamp();
            var key = ByteString.copyFromUtf8("new " + startTs);
            return prewrite(replica, key, startTs).getRegionError().hasDiskFull();
          });
      assertThat(txn.snapshot().get(KEY.toByteArray()))
          .as("the key with an expired lock")
          .isEmpty();
      txn.execute(delete -> keys.subList(0, TXN_VALUES / 2).forEach(delete::delete));
      txn.executePessimistic(
          delete -> keys.subList(TXN_VALUES / 2, TXN_VALUES).forEach(delete::delete));
      keys.forEach(key -> assertThat(txn.snapshot().get(key)).isEmpty());

      var pd = cluster.pdView();
      var safePoint =
          UpdateGCSafePointRequest.newBuilder()
              .setHeader(pd.header())
              .setSafePoint(txn.timestamp());
      RealCluster.awaiting("PD has resolved the locks and advanced the GC safe point")
          .until(
              () -> pd.stub().updateGCSafePoint(safePoint.build()).getNewSafePoint(),
              reached -> reached == safePoint.getSafePoint());
      RealCluster.awaiting("GC has freed the space of the values")
          .atMost(Duration.ofMinutes(3))
          .until(() -> {
            keepAlmostFull(disk);
            return sstBytes(disk) < 4L * MIB;
          });
    }
  }

  /// Resizes the ballast, since the store frees space by compacting its Raft log.
  private static void keepAlmostFull(Path disk) throws IOException {
    try (var ballast = new RandomAccessFile(disk.resolve("ballast").toFile(), "rw")) {
      long excess = Files.getFileStore(disk).getUsableSpace() - RESERVE_MIB * MIB * 3L / 4;
      if (excess < 0) {
        ballast.setLength(ballast.length() + excess);
      } else {
        ballast.seek(ballast.length());
        ballast.write(new byte[(int) excess]);
      }
    }
  }

  private static long sstBytes(Path disk) {
    var files = disk.resolve("db").toFile().listFiles((_, name) -> name.endsWith(".sst"));
    return Arrays.stream(files).mapToLong(File::length).sum();
  }

  /// Prewrites a value with a lock that expires at once.
  private static PrewriteResponse prewrite(Replica replica, ByteString key, long startTs) {
    return replica
        .stub()
        .kvPrewrite(
            PrewriteRequest.newBuilder()
                .setContext(replica.leaderContext())
                .addMutations(Mutation.newBuilder().setOp(Op.Put).setKey(key).setValue(key))
                .setPrimaryLock(key)
                .setStartVersion(startTs)
                .setLockTtl(1)
                .build());
  }

  @Test
  void deletingDataFreesSpace() throws IOException {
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
  void aDiskThatIsReallyFullStopsTheStoreAndNothingAcknowledgedIsLost() throws IOException {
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

  private static boolean run(String... command) {
    return Command.run(List.of(command), "").code() == 0;
  }
}
