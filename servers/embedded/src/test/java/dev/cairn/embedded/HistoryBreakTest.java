package dev.cairn.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.backup.br.BrKeys;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.client.Watch;
import dev.cairn.client.WatchOptions;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.feed.FeedGapException;
import dev.cairn.client.feed.FeedTransport;
import dev.cairn.client.feed.GrpcFeedTransport;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.engine.rocks.BackupSstWriter;
import dev.cairn.engine.rocks.Compression;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.stub.ClientCalls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import kvproto.cairnpb.RestoreGrpc;
import kvproto.cairnpb.RestoreRecord;
import kvproto.cairnpb.RestoreWriteRequest;
import kvproto.cdcpb.ChangeDataRequest;
import kvproto.cdcpb.Event;
import kvproto.import_sstpb.DownloadRequest;
import kvproto.import_sstpb.ImportSSTGrpc;
import kvproto.import_sstpb.IngestRequest;
import kvproto.import_sstpb.MultiIngestRequest;
import kvproto.import_sstpb.SSTMeta;
import kvproto.import_sstpb.WriteRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.UnsafeDestroyRangeRequest;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Watches that meet a change outside transactions. The cluster has one Region.
@CairnCluster(stores = 1)
@Timeout(180)
@Tag("full")
final class HistoryBreakTest {
  private CairnClient client;
  @AutoClose private ClusterConnection connection;
  private Channel store;
  private Context context;

  @BeforeEach
  void connect(EmbeddedCluster cluster) {
    client = cluster.client();
    put("ready");
    connection =
        ClusterConnection.connect(List.of(cluster.pdAddresses()), Duration.ofSeconds(60), 1);
    var region = connection.pd().region(ByteString.EMPTY).join().orElseThrow().getRegion();
    var peer = region.getPeers(0);
    store = connection.channels().channel(connection.stores().address(peer.getStoreId()).join());
    context =
        Context.newBuilder()
            .setRegionId(region.getId())
            .setRegionEpoch(region.getRegionEpoch())
            .setPeer(peer)
            .build();
  }

  private long put(String key) {
    try (var txn = client.txn().begin()) {
      txn.put(key, "1");
      return txn.commit();
    }
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /// Writes a key after the break, and expects the watch to fail instead of getting that far.
  private void assertFails(String prefix, long checkpoint, String cause) {
    put(prefix + "later");
    try (var watch = client.watch(Range.prefix(prefix), checkpoint)) {
      assertThatThrownBy(watch::next)
          .isInstanceOf(RejectedException.class)
          .hasMessageContainingAll(cause, "start again with a snapshot")
          .hasCauseInstanceOf(FeedGapException.class);
    }
  }

  private void assertGoesOn(Watch watch, LongSupplier write) {
    try (watch) {
      long committed = write.getAsLong();
      assertThat(watch.next().timestamp()).isEqualTo(committed);
    }
  }

  @Test
  void aRangeDeletionFailsAStoppedWatchOfItsKeysOnly(EmbeddedCluster cluster) {
    long checkpoint = put("a/1");
    client.txn().context().client().deleteRange(bytes("a/"), bytes("a0"));
    assertGoesOn(client.watch(Range.prefix("a/")), () -> put("a/2"));
    cluster.kill(cluster.storeIds().getFirst());
    cluster.repair();

    assertFails("a/", checkpoint, "a range of keys was deleted");
    assertGoesOn(client.watch(Range.prefix("a0"), checkpoint), () -> put("a0"));
  }

  @Test
  void aDestroyedRangeFailsAWatchButNotTicdcWhichItsLocksDoNotHoldEither() {
    long checkpoint = put("b/1");
    var kv = TikvGrpc.newBlockingStub(store);
    try (var connected = client.watch(Range.prefix("b"));
        var ticdc = new Watch(client.txn(), asTicdc(), Range.prefix("b"), WatchOptions.fromNow())) {
      long first = put("bx");
      assertThat(List.of(connected, ticdc)).allMatch(watch -> watch.next().timestamp() == first);
      var lock =
          PrewriteRequest.newBuilder()
              .setContext(context)
              .setPrimaryLock(bytes("b/2"))
              .setStartVersion(client.txn().timestamp())
              .setLockTtl(1);
      lock.addMutationsBuilder().setKey(bytes("b/2")).setValue(bytes("1"));
      assertThat(kv.kvPrewrite(lock.build()).getErrorsList()).isEmpty();

      var destroy =
          UnsafeDestroyRangeRequest.newBuilder().setStartKey(bytes("b/")).setEndKey(bytes("b0"));
      assertThat(kv.unsafeDestroyRange(destroy.build()).getError()).isEmpty();

      assertGoesOn(ticdc, () -> put("bx"));
      assertThatThrownBy(connected::next).hasMessageContaining("UnsafeDestroyRange");
    }
    assertFails("b/", checkpoint, "UnsafeDestroyRange");
  }

  @Test
  void aSubscriptionWithTheHighestCheckpointHidesNoBreakFromOthers() {
    long checkpoint = put("f/1");
    client.txn().context().client().deleteRange(bytes("f/"), bytes("f0"));
    try (var transport = new GrpcFeedTransport(connection, 0)) {
      transport
          .open(context.getPeer().getStoreId(), Duration.ofMinutes(1))
          .send(
              ChangeDataRequest.newBuilder()
                  .setRegionId(context.getRegionId())
                  .setRegionEpoch(context.getRegionEpoch())
                  .setCheckpointTs(Timestamps.MAX)
                  .build());
      assertThat(transport.poll(Duration.ofMinutes(1)).message().getEventsList())
          .noneMatch(Event::hasError);

      assertFails("f/", checkpoint, "a range of keys was deleted");
    }
  }

  /// Sends a version without Cairn's mark.
  private FeedTransport asTicdc() {
    var transport = new GrpcFeedTransport(connection, 0);
    record Unmarked(FeedTransport.Stream stream) implements FeedTransport.Stream {
      @Override
      public void send(ChangeDataRequest request) {
        var changed = request.toBuilder();
        changed.getHeaderBuilder().setTicdcVersion("8.5.0");
        stream.send(changed.build());
      }

      @Override
      public void cancel() {
        stream.cancel();
      }
    }
    return new FeedTransport() {
      @Override
      public Stream open(long store, Duration timeout) {
        return new Unmarked(transport.open(store, timeout));
      }

      @Override
      public Delivery poll(Duration timeout) {
        var next = transport.poll(timeout);
        return next == null
            ? null
            : new Delivery(
                new Unmarked(next.stream()), next.message(), next.failure(), next.isDenied());
      }

      @Override
      public void close() {
        transport.close();
      }
    };
  }

  @Test
  void aRestoredKeyArrivesAfterAnEarlierCheckpointAndFailsALaterOne() {
    long earlier = client.txn().timestamp();
    long commitTs = client.txn().timestamp();
    long later = client.txn().timestamp();
    var request =
        RestoreWriteRequest.newBuilder()
            .setContext(context)
            .setRawFormat("V1")
            .setCommitTs(commitTs)
            .addRecords(
                RestoreRecord.newBuilder()
                    .setKey(ByteString.copyFrom(MemComparable.encode("c/1".getBytes(UTF_8))))
                    .setValue(bytes("1")));
    var restore = RestoreGrpc.newBlockingStub(store);
    assertThat(restore.write(request.setIngest(true).build())).hasToString("");

    assertGoesOn(client.watch(Range.prefix("c/"), earlier), () -> commitTs);
    assertFails("c/", later, "keys were imported or restored");

    long restored = client.txn().timestamp();
    assertThat(restore.write(request.setUndo(true).build())).hasToString("");
    assertFails("c/", restored, "a range of keys was deleted");
  }

  @Test
  void anImportBelowACommitOrALockBecomesItsOldValue() {
    var kv = TikvGrpc.newBlockingStub(store);
    var locked = bytes("g/locked");
    try (var watch = client.watch(Range.prefix("g/"))) {
      // The lock also keeps the watch from passing the import's timestamp.
      var lock =
          PrewriteRequest.newBuilder()
              .setContext(context)
              .setPrimaryLock(locked)
              .setStartVersion(client.txn().timestamp())
              .setLockTtl(600_000);
      lock.addMutationsBuilder().setKey(locked).setValue(bytes("1"));
      assertThat(kv.kvPrewrite(lock.build())).hasToString("");
      var request =
          RestoreWriteRequest.newBuilder()
              .setContext(context)
              .setRawFormat("V1")
              .setCommitTs(client.txn().timestamp());
      assertGoesOn(client.watch(Range.prefix("g/committed")), () -> put("g/committed"));
      for (var key : List.of("g/committed", "g/locked")) {
        request
            .addRecordsBuilder()
            .setKey(ByteString.copyFrom(MemComparable.encode(key.getBytes(UTF_8))))
            .setValue(bytes("imported"));
      }
      assertThat(RestoreGrpc.newBlockingStub(store).write(request.build())).hasToString("");
      var commit =
          CommitRequest.newBuilder()
              .setContext(context)
              .addKeys(locked)
              .setStartVersion(lock.getStartVersion())
              .setCommitVersion(client.txn().timestamp());
      assertThat(kv.kvCommit(commit.build()).hasError()).isFalse();

      assertThat(watch.next().changes()).hasSize(2);
      assertThat(List.of(watch.next(), watch.next()))
          .map(set -> set.changes().getFirst().oldValueString().orElse(""))
          .containsExactly("imported", "imported");
    }
  }

  @Test
  void anImportThroughImportSstFailsAStoppedWatch() throws InterruptedException, StatusException {
    long commitTs = client.txn().timestamp();
    long checkpoint = client.txn().timestamp();
    var meta =
        SSTMeta.newBuilder()
            .setUuid(ByteString.copyFrom(new byte[16]))
            .setRegionId(context.getRegionId())
            .setRegionEpoch(context.getRegionEpoch());
    var batch = WriteRequest.newBuilder();
    batch
        .getBatchBuilder()
        .setCommitTs(commitTs)
        .addPairsBuilder()
        .setKey(bytes("d/1"))
        .setValue(bytes("1"));
    var write =
        ClientCalls.blockingClientStreamingCall(
            store, ImportSSTGrpc.getWriteMethod(), CallOptions.DEFAULT);
    write.write(WriteRequest.newBuilder().setMeta(meta).build());
    write.write(batch.build());
    write.halfClose();
    var ingest = IngestRequest.newBuilder().setContext(context).setSst(write.read().getMetas(0));

    assertThat(ImportSSTGrpc.newBlockingStub(store).ingest(ingest.build())).hasToString("");

    assertFails("d/", checkpoint, "keys were imported");
  }

  @Test
  void aDownloadedBackupArrivesAsACommitOrFailsAWatch(@TempDir Path backup) {
    long startTs = client.txn().timestamp();
    long commitTs = client.txn().timestamp();
    long later = client.txn().timestamp();
    // Enough for an ingest of files.
    var value = "v".repeat(300_000);
    var ingest = MultiIngestRequest.newBuilder().setContext(context);
    var importer = ImportSSTGrpc.newBlockingStub(store);
    for (var family : List.of("write", "default")) {
      boolean isWrite = family.equals("write");
      try (var file =
          new BackupSstWriter(
              SystemEnv.create().disk(), backup.resolve(family), Compression.ZSTD, 0)) {
        for (int i = 0; i < 4; i++) {
          var key = StoredKeys.of(("br/" + i).getBytes(UTF_8));
          file.put(
              BrKeys.fileKey(StoredKeys.version(key, isWrite ? commitTs : startTs)),
              isWrite
                  ? WriteRecord.of(WriteRecord.Kind.PUT, startTs, null).encode()
                  : value.getBytes(UTF_8));
        }
        file.finish();
      }
      var download = DownloadRequest.newBuilder().setName(family);
      download.getStorageBackendBuilder().getLocalBuilder().setPath(backup.toString());
      ingest.addSsts(download.getSstBuilder().setUuid(bytes("0".repeat(16))).setCfName(family));
      assertThat(importer.download(download.build()).hasRange()).isTrue();
    }

    assertThat(importer.multiIngest(ingest.build())).hasToString("");

    assertGoesOn(client.watch(Range.prefix("br/"), startTs), () -> commitTs);
    assertFails("br/", later, "keys were imported");
    try (var txn = client.txn().begin()) {
      assertThat(txn.get("br/3")).contains(value);
    }
  }

  @Test
  void aCheckpointWithAnotherSourceIsRefused() {
    long checkpoint = put("e/1");
    String source;
    try (var watch = client.watch(Range.prefix("e/"))) {
      source = watch.source();
    }
    assertGoesOn(
        client.watch(
            Range.prefix("e/"), WatchOptions.from(checkpoint, source).withBufferBytes(1 << 20)),
        () -> put("e/2"));
    assertThatThrownBy(() ->
            client.watch(
                Range.all(), WatchOptions.from(checkpoint, "12\n").withLargeCommitsInParts()))
        .isInstanceOf(RejectedException.class)
        .hasMessageContainingAll("the checkpoint is of 12", source)
        .hasMessageNotContaining("\n");
  }
}
