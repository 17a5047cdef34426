package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.growToThree;
import static dev.cairn.testkit.cluster.ClusterSetup.served;
import static dev.cairn.testkit.cluster.ClusterSetup.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.raft.Message;
import dev.cairn.store.flow.FlowLimits;
import dev.cairn.store.message.SplitOutcome;
import dev.cairn.store.region.DataKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests replicated file ingestion on stores with RocksDB.
final class IngestTest extends StoreClusterFixture {
  /// Each pair is `key=value`.
  private WriteOutcome tryIngest(String... pairs) {
    var puts =
        Stream.of(pairs)
            .map(pair -> pair.split("=", 2))
            .map(pair ->
                new Mutation.Put(
                    ColumnFamily.DEFAULT, pair[0].getBytes(UTF_8), pair[1].getBytes(UTF_8)))
            .toList();
    var outcome = new CompletableFuture<WriteOutcome>();
    int leader = leader();
    cluster.store(leader).ingest(cluster.context(leader, false), puts, outcome::complete);
    return outcome.orTimeout(2, TimeUnit.MINUTES).join();
  }

  private void ingest(String... pairs) {
    until(() -> tryIngest(pairs) instanceof WriteOutcome.Applied);
  }

  private Optional<String> read(int store, String key) {
    return served(() -> cluster.get(store, key, true));
  }

  private Path directory(int store) {
    return root.resolve("store" + store).resolve("ingest");
  }

  private List<Path> files(int store) throws IOException {
    try (var children = Files.list(directory(store))) {
      return children.map(child -> ReceivedSnapshot.fileIn(child, 0)).toList();
    }
  }

  /// Replaces the files, since the engine may share their content through a hard link.
  private void damageFiles(int store) throws IOException {
    for (var file : files(store)) {
      byte[] content = Files.readAllBytes(file);
      content[5] ^= 1;
      Files.move(
          Files.write(root.resolve("damaged"), content), file, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  private void withholdFilesFrom(int store) {
    long id = cluster.idOf(store);
    cluster.dropMessages(
        message -> message instanceof GroupMessage.EntryFiles && message.to().store() == id);
  }

  @Test
  void everyReplicaIngestsInLogOrderAndThenDeletesTheFiles() throws IOException {
    growToThree(cluster);
    var large = "v".repeat(500_000);
    put("a", "before");
    ingest("c=first", "b=2", "a=" + large, "c=last");
    put("b", "after");

    for (int store : List.of(1, 2, 3)) {
      assertThat(read(store, "a")).contains(large);
      assertThat(read(store, "b")).contains("after");
      assertThat(read(store, "c")).contains("last");
      assertThat(cluster.store(store).ingestedBytes()).isPositive();
      assertThat(cluster.raftLog(store).sizeBytes(cluster.region().orElseThrow().id()))
          .isLessThan(large.length() / 10);
    }
    until(() -> files(1).isEmpty() && files(2).isEmpty() && files(3).isEmpty());
  }

  @Test
  void aFollowerWithoutTheFilesTakesNoEntryUntilItHasFetchedThem() throws IOException {
    growToThree(cluster);
    long region = cluster.region().orElseThrow().id();
    long snapshots = cluster.snapshotsDelivered();
    withholdFilesFrom(3);
    ingest("a=1");
    long index = cluster.raftLog(leader()).lastIndex(region);
    put("b", "2");
    assertThat(cluster.raftLog(3).lastIndex(region)).isLessThan(index);

    cluster.dropMessages(_ -> false);

    assertThat(read(3, "a")).contains("1");
    assertThat(cluster.snapshotsDelivered()).isEqualTo(snapshots);
  }

  @Test
  void aFollowerGetsASnapshotIfTheOtherCopiesAreDamaged() throws IOException {
    growToThree(cluster);
    withholdFilesFrom(3);
    ingest("a=1");
    damageFiles(leader());
    cluster.dropMessages(_ -> false);

    assertThat(read(3, "a")).contains("1");
    assertThat(cluster.store(3).ingestedBytes()).isZero();
  }

  @Test
  void aReplicaWhoseFileIsDamagedStopsAndIsReported() throws IOException {
    growToThree(cluster);
    long third = cluster.idOf(3);
    cluster.dropMessages(message ->
        message instanceof GroupMessage.OfRaft raft
            && raft.message() instanceof Message.Append
            && message.to().store() == third);
    ingest("a=1");
    damageFiles(3);
    cluster.dropMessages(_ -> false);

    until(() -> !cluster.store(3).corruption().ids().isEmpty());
    assertThat(cluster.store(3).ingestedBytes()).isZero();
    assertThat(read(2, "a")).contains("1");
  }

  @Test
  void onlyCorruptionInTheRegionKeepsAStoreFromTakingFiles() throws IOException {
    growToThree(cluster);
    until(() -> !(cluster.split(leader(), "m") instanceof SplitOutcome.Refused));
    put("x", "0");
    for (var start : List.of("x", "a")) {
      var corrupt = DataKeys.encode(new KeyRange(Key.of(start), Key.of(start).next()));
      for (int store : List.of(2, 3)) {
        assertThat(read(store, "x")).contains("0");
        cluster.store(store).corruption().setFileRanges(List.of(corrupt));
      }
      assertThat(tryIngest("x=1") instanceof WriteOutcome.Applied).isEqualTo(start.equals("a"));
    }
  }

  @Test
  void aCrashReplaysIngestsAndLaterWrites() throws IOException {
    put("a", "0");
    ingest("a=1", "b=1", "c=1");
    ingest("b=2");
    put("c", "3");

    cluster.kill(1);
    cluster.start(1);

    assertThat(Stream.of("a", "b", "c").map(key -> read(1, key).orElseThrow()))
        .containsExactly("1", "2", "3");
  }

  @Test
  void nothingIsProposedUnlessAQuorumHasTheFiles() throws IOException {
    growToThree(cluster);
    cluster.dropMessages(GroupMessage.EntryFiles.class::isInstance);

    assertThat(tryIngest("a=1").toString()).contains("did not reach a quorum");

    put("b", "2");
    assertThat(read(leader(), "a")).isEmpty();
  }

  @Test
  void aKeyOutsideTheRegionRejectsAllPairs() {
    put("a", "0");
    cluster.split(1, "m");
    until(() ->
        tryIngest("a=1", "x=1") instanceof WriteOutcome.Refused(RegionError.KeyNotInRegion _));

    assertThat(cluster.store(1).ingestedBytes()).isZero();
  }

  @Test
  void aFileThatCannotBeWrittenIsARetryableError() throws IOException {
    put("a", "0");
    Files.delete(directory(1));
    Files.createFile(directory(1));

    assertThat(tryIngest("a=1").toString()).contains("ServerBusy", "cannot write the files");

    Files.delete(directory(1));
    ingest("a=2");
    assertThat(read(1, "a")).contains("2");
  }

  @Test
  void ingestsWaitWhileLevel0HasTooManyFiles() throws IOException {
    cluster.stop(1);
    cluster.start(1, new FlowLimits(2, 100, Long.MAX_VALUE, Long.MAX_VALUE));
    for (var value : List.of("1", "2")) {
      put("a", value);
      cluster.engine(1).flush();
    }

    until(() -> tryIngest().toString().contains("ingests wait for compaction"));
    put("b", "other writes go on");
  }

  @Test
  void belowLevel3ThePairsGoThroughTheLog() {
    cluster.setFormatLevel(FormatLevel.LEVEL_2);
    ingest("a=1");

    assertThat(read(1, "a")).contains("1");
    assertThat(cluster.store(1).ingestedBytes()).isZero();
  }

  @Test
  void anIngestThatDependsOnAReadOfAnotherTermIsRefused() {
    ingest("a=1");
    var current = cluster.context(leader(), false);
    var stale =
        new RegionContext(
            current.region(),
            current.store(),
            current.peer(),
            current.epoch(),
            current.term(),
            current.from(),
            current.diskAtMost(),
            /* readTerm= */ Long.MAX_VALUE,
            0,
            null);
    var put = new Mutation.Put(ColumnFamily.DEFAULT, "a".getBytes(UTF_8), new byte[1]);
    var outcome = new CompletableFuture<WriteOutcome>();

    cluster.store(leader()).ingest(stale, List.of(put), outcome::complete);

    assertThat(outcome.join()).isEqualTo(new WriteOutcome.Refused(new RegionError.StaleCommand()));
    assertThat(read(leader(), "a")).contains("1");
  }
}
