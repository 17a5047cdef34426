package dev.cairn.server.grpc;

import static dev.cairn.server.grpc.GrpcTestServer.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.zip.CRC32;
import kvproto.import_sstpb.DuplicateDetectRequest;
import kvproto.import_sstpb.GetModeRequest;
import kvproto.import_sstpb.ImportSSTGrpc;
import kvproto.import_sstpb.IngestRequest;
import kvproto.import_sstpb.IngestResponse;
import kvproto.import_sstpb.MultiIngestRequest;
import kvproto.import_sstpb.Pair;
import kvproto.import_sstpb.RawWriteBatch;
import kvproto.import_sstpb.RawWriteRequest;
import kvproto.import_sstpb.RawWriteResponse;
import kvproto.import_sstpb.SSTMeta;
import kvproto.import_sstpb.SwitchMode;
import kvproto.import_sstpb.SwitchModeRequest;
import kvproto.import_sstpb.UploadRequest;
import kvproto.import_sstpb.UploadResponse;
import kvproto.import_sstpb.WriteBatch;
import kvproto.import_sstpb.WriteRequest;
import kvproto.import_sstpb.WriteResponse;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.RawGetRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the ImportSST service.
final class ImportTest {
  private static final Context CONTEXT = GrpcTestServer.context();
  private static final SSTMeta FILE =
      SSTMeta.newBuilder()
          .setUuid(ByteString.copyFrom(new byte[16]))
          .setRegionId(CONTEXT.getRegionId())
          .setRegionEpoch(CONTEXT.getRegionEpoch())
          .build();

  private static final byte[] VERSION = StoredKeys.version(StoredKeys.of("c".getBytes(UTF_8)), 20);

  @TempDir Path directory;

  private final GrpcTestServer store = GrpcTestServer.withExtensions(RawFormat.V1);
  private final ImportSSTGrpc.ImportSSTStub streams = ImportSSTGrpc.newStub(store.channel);
  private final ImportSSTGrpc.ImportSSTBlockingStub calls =
      ImportSSTGrpc.newBlockingStub(store.channel);
  private final TxnRequestSender client = new TxnRequestSender(store.client(), CONTEXT);

  @AfterEach
  void close() {
    assertThat(store.unexpected).isEmpty();
    store.awaitMemoryReleased();
    store.close();
  }

  /// Completes with the response of a stream.
  private static final class ResponseFuture<R> extends CompletableFuture<R>
      implements StreamObserver<R> {
    @Override
    public void onNext(R value) {
      complete(value);
    }

    @Override
    public void onError(Throwable failure) {
      completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {}
  }

  private static Pair pair(String key, String value) {
    return Pair.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
  }

  private WriteResponse write(WriteBatch... batches) {
    var response = new ResponseFuture<WriteResponse>();
    var stream = streams.write(response);
    stream.onNext(WriteRequest.newBuilder().setMeta(FILE).build());
    for (var batch : batches) {
      stream.onNext(WriteRequest.newBuilder().setBatch(batch).build());
    }
    stream.onCompleted();
    return response.join();
  }

  private static WriteBatch batch(long commitTs, Pair... pairs) {
    var batch = WriteBatch.newBuilder().setCommitTs(commitTs);
    for (var pair : pairs) {
      batch.addPairs(pair);
    }
    return batch.build();
  }

  @Test
  void versionsAreVisibleOnlyAfterIngest() {
    client.put(5, "old", "c", "f");
    var deletion = Pair.newBuilder().setKey(bytes("f")).setOp(Pair.OP.Delete).build();
    String large = "v".repeat(900_000);
    var written =
        write(batch(20, pair("c", "new"), pair("d", large)), batch(20, pair("e", large), deletion));
    assertThat(written.getMetasList()).containsExactly(FILE);
    assertThat(client.texts(client.scan("c", 30))).containsExactly("c=old", "f=old");
    var ingest =
        MultiIngestRequest.newBuilder()
            .setContext(CONTEXT)
            .addAllSsts(written.getMetasList())
            .build();
    store.kv.refuseWith(new RegionError.NotLeader(CONTEXT.getRegionId(), null));
    assertThat(calls.multiIngest(ingest).getError().hasNotLeader()).isTrue();
    store.kv.refuseWith(null);
    assertThat(calls.multiIngest(ingest).hasError()).isFalse();
    assertThat(client.texts(client.scan("c", 30)))
        .containsExactly("c=new", "d=" + large, "e=" + large);
    assertThat(client.texts(client.scan("c", 19))).containsExactly("c=old", "f=old");
    assertThat(calls.multiIngest(ingest).getError().getMessage()).contains("upload it again");
  }

  private void load(WriteBatch batch) {
    var ingest = IngestRequest.newBuilder().setContext(CONTEXT).setSst(write(batch).getMetas(0));
    assertThat(calls.ingest(ingest.build()).hasError()).isFalse();
  }

  private static DuplicateDetectRequest.Builder detect(long minCommitTs) {
    return DuplicateDetectRequest.newBuilder()
        .setContext(CONTEXT)
        .setStartKey(bytes("c"))
        .setMinCommitTs(minCommitTs);
  }

  private List<String> duplicates(DuplicateDetectRequest.Builder request) {
    var found = new ArrayList<String>();
    calls
        .duplicateDetect(request.build())
        .forEachRemaining(response -> {
          assertThat(response.hasRegionError() || response.hasKeyError()).isFalse();
          for (var pair : response.getPairsList()) {
            found.add(
                "%s@%d=%s"
                    .formatted(
                        pair.getKey().toStringUtf8(),
                        pair.getCommitTs(),
                        pair.getValue().toStringUtf8()));
          }
        });
    return found;
  }

  @Test
  void duplicatesAreTheKeysWhoseValueAnImportOverwrote() {
    String large = "v".repeat(300);
    var deletion = Pair.newBuilder().setKey(bytes("e")).setOp(Pair.OP.Delete).build();
    load(batch(10, pair("c", "1"), pair("d", "1"), pair("e", "1")));
    load(batch(20, pair("c", large), pair("d", "2"), deletion));
    load(batch(30, pair("c", "3"), pair("e", "3"), pair("f", "3"), pair("g", "3")));
    load(batch(40, pair("g", "4")));
    var rollback = BatchRollbackRequest.newBuilder().setContext(CONTEXT).setStartVersion(50);
    store.client().kvBatchRollback(rollback.addKeys(bytes("f")).addKeys(bytes("g")).build());
    assertThat(duplicates(detect(20)))
        .containsExactly("c@30=3", "c@20=" + large, "g@40=4", "g@30=3");
    assertThat(duplicates(detect(0).setEndKey(bytes("g")).setKeyOnly(true)))
        .containsExactly("c@30=", "c@20=", "c@10=", "d@20=", "d@10=");
    assertThat(duplicates(detect(40))).isEmpty();
    store.kv.refuseWith(new RegionError.NotLeader(CONTEXT.getRegionId(), null));
    assertThat(calls.duplicateDetect(detect(0).build()).next().getRegionError().hasNotLeader())
        .isTrue();
  }

  @Test
  void duplicatesAreFoundAcrossPages() {
    var all = WriteBatch.newBuilder().setCommitTs(10);
    var overwritten = WriteBatch.newBuilder().setCommitTs(20);
    var expected = new ArrayList<String>();
    for (int i = 0; i < 50_000; i++) {
      var key = "c%05d".formatted(i);
      all.addPairs(pair(key, "1"));
      // The second page has no duplicates.
      if (i < 16_384 || i >= 32_768) {
        overwritten.addPairs(pair(key, "2"));
        expected.addAll(List.of(key + "@20=2", key + "@10=1"));
      }
    }
    load(all.build());
    load(overwritten.build());
    assertThat(duplicates(detect(0))).isEqualTo(expected);
  }

  @Test
  void rawPairsAreLoadedToo() {
    assertThat(importRaw(pair("c", "1"), pair("d", "2")).hasError()).isFalse();
    var get = RawGetRequest.newBuilder().setContext(CONTEXT).setKey(bytes("d")).build();
    assertThat(store.client().rawGet(get).getValue()).isEqualTo(bytes("2"));
  }

  @Test
  void aRawImportLeavesTheValueOfATransactionAlone() {
    var value = "v".repeat(300);
    client.put(20, value, "c");
    var pair = pair("c", "raw").toBuilder().setKey(ByteString.copyFrom(VERSION));

    assertThat(importRaw(pair.build()).getError().getMessage()).contains("value of a transaction");
    assertThat(importRaw(pair.setOp(Pair.OP.Delete).build()).hasError()).isFalse();
    assertThat(client.get("c", 30).getValue()).isEqualTo(bytes(value));
  }

  private IngestResponse importRaw(Pair... pairs) {
    var response = new ResponseFuture<RawWriteResponse>();
    var stream = streams.rawWrite(response);
    stream.onNext(RawWriteRequest.newBuilder().setMeta(FILE).build());
    var batch = RawWriteBatch.newBuilder().addAllPairs(List.of(pairs));
    stream.onNext(RawWriteRequest.newBuilder().setBatch(batch).build());
    stream.onCompleted();
    var ingest = IngestRequest.newBuilder().setContext(CONTEXT).setSst(response.join().getMetas(0));
    return calls.ingest(ingest.build());
  }

  @Test
  void aBatchThatCannotBeLoadedEndsTheStream() {
    assertThatThrownBy(() -> write(batch(0, pair("c", "1"))))
        .isInstanceOf(CompletionException.class)
        .hasMessageContaining("INVALID_ARGUMENT");
    assertThat(write(batch(7, pair("c", "1"))).getMetasCount()).isEqualTo(1);
  }

  /// Builds an SST file as TiKV's tools do.
  private byte[] sstFile(byte[] key, byte[] value) throws IOException {
    var file = directory.resolve("sorted");
    byte[] stored = new byte[key.length + 1];
    stored[0] = 'z';
    System.arraycopy(key, 0, stored, 1, key.length);
    try (var engine = RocksEngine.open(directory.resolve("engine"), RocksOptions.withoutWal());
        var writer = engine.sstWriter(file)) {
      writer.put(stored, value);
      writer.finish();
    }
    return Files.readAllBytes(file);
  }

  private static SSTMeta meta(String family, byte[] file) {
    var checksum = new CRC32();
    checksum.update(file);
    return FILE.toBuilder()
        .setCfName(family)
        .setLength(file.length)
        .setCrc32((int) checksum.getValue())
        .build();
  }

  private SSTMeta upload(SSTMeta meta, byte[] file) {
    var response = new ResponseFuture<UploadResponse>();
    var stream = streams.upload(response);
    stream.onNext(UploadRequest.newBuilder().setMeta(meta).build());
    int half = file.length / 2;
    for (var piece :
        List.of(
            ByteString.copyFrom(file, 0, half),
            ByteString.copyFrom(file, half, file.length - half))) {
      stream.onNext(UploadRequest.newBuilder().setData(piece).build());
    }
    stream.onCompleted();
    var _ = response.join();
    return meta;
  }

  @Test
  void uploadedSstFilesAreIngested() throws IOException {
    String large = "v".repeat(1_000);
    byte[] values = sstFile(VERSION, large.getBytes(UTF_8));
    byte[] records = sstFile(VERSION, WriteRecord.of(WriteRecord.Kind.PUT, 20, null).encode());
    var ingest =
        MultiIngestRequest.newBuilder()
            .setContext(CONTEXT)
            .addSsts(upload(meta("write", records), records))
            .addSsts(upload(meta("default", values), values));
    assertThat(calls.multiIngest(ingest.build()).hasError()).isFalse();
    assertThat(client.texts(client.scan("c", 30))).containsExactly("c=" + large);
  }

  @Test
  void anIncompleteOrForeignSstFileIsRejected() throws IOException {
    byte[] file = sstFile(VERSION, new byte[] {4});
    assertThatThrownBy(() -> upload(meta("default", file).toBuilder().setCrc32(7).build(), file))
        .hasMessageContaining("INVALID_ARGUMENT")
        .hasMessageContaining("expected " + file.length + " bytes with 00000007");
    assertThatThrownBy(() -> upload(meta("lock", file), file))
        .hasMessageContaining("default or write, not lock");
    assertThatThrownBy(() -> upload(meta("write", file), file))
        .hasMessageContaining("INVALID_ARGUMENT");
    byte[] raw = sstFile("a raw key".getBytes(UTF_8), new byte[] {4});
    assertThatThrownBy(() -> upload(meta("default", raw), raw))
        .hasMessageContaining("is not in the transactional encoding");
    byte[] noise = new byte[1_000];
    assertThatThrownBy(() -> upload(meta("default", noise), noise))
        .hasMessageContaining("INVALID_ARGUMENT");
    upload(meta("default", file), file);
  }

  @Test
  void aFullDiskRejectsUploads() {
    store.hasRoom = false;
    assertThatThrownBy(() -> write(batch(7, pair("c", "1"))))
        .hasMessageContaining("RESOURCE_EXHAUSTED")
        .hasMessageContaining("storage.reserve-space");
  }

  @Test
  void theModeIsRemembered() {
    var ask = GetModeRequest.getDefaultInstance();
    assertThat(calls.getMode(ask).getMode()).isEqualTo(SwitchMode.Normal);
    var _ = calls.switchMode(SwitchModeRequest.newBuilder().setMode(SwitchMode.Import).build());
    assertThatThrownBy(
            () -> calls.switchMode(SwitchModeRequest.newBuilder().setModeValue(9).build()))
        .hasMessageContaining("unknown import mode 9");
    assertThat(calls.getMode(ask).getMode()).isEqualTo(SwitchMode.Import);
  }
}
