package dev.cairn.cli.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.client.ConditionalWrite;
import dev.cairn.client.Range;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.embedded.CairnCluster;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.tools.fence.WriteFence;
import dev.cairn.tools.fence.WriteFence.Reason;
import dev.cairn.tools.fence.WriteFenceException;
import dev.cairn.tools.fence.WriteFences;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import kvproto.cairnpb.RecordsGrpc;
import kvproto.cairnpb.RepairRecordsRequest;
import kvproto.cairnpb.RestoreClearRequest;
import kvproto.cairnpb.RestoreDescribeRequest;
import kvproto.cairnpb.RestoreGrpc;
import kvproto.cairnpb.RestoreRecord;
import kvproto.cairnpb.RestoreWriteRequest;
import kvproto.import_sstpb.ImportSSTGrpc;
import kvproto.import_sstpb.IngestRequest;
import kvproto.import_sstpb.MultiIngestRequest;
import kvproto.import_sstpb.SSTMeta;
import kvproto.import_sstpb.WriteRequest;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.FlashbackToVersionRequest;
import kvproto.kvrpcpb.FlushRequest;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.PrepareFlashbackToVersionRequest;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.UnsafeDestroyRangeRequest;
import kvproto.tikvpb.TikvGrpc;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every way of writing under a write fence, in the keyspace DEFAULT.
@CairnCluster(stores = 1, apiVersion = ApiVersion.V2)
@Timeout(180)
@Tag("full")
final class WriteFenceTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final KeyCodec TXN = KeyCodec.txn(0);
  private static final String REFUSAL = "write fence: the request had no effect";
  private static final long TOKEN = 7;

  private CairnClient client;
  private ClusterConnection connection;
  private WriteFences fences;
  private Channel store;
  private Context context;

  @BeforeEach
  void connect(EmbeddedCluster cluster) {
    client = cluster.client();
    client.raw().put("k", "1");
    client.txn().execute(txn -> txn.put("k", "1"));
    connection = ClusterConnection.connect(List.of(cluster.pdAddresses()), TIMEOUT, 1);
    fences = new WriteFences(connection);
    var region = connection.pd().region(stored("k")).join().orElseThrow().getRegion();
    var peer = region.getPeers(0);
    store = connection.channels().channel(connection.stores().address(peer.getStoreId()).join());
    context =
        Context.newBuilder()
            .setApiVersion(APIVersion.V2)
            .setRegionId(region.getId())
            .setRegionEpoch(region.getRegionEpoch())
            .setPeer(peer)
            .build();
  }

  @AfterEach
  void removeFences(EmbeddedCluster cluster) {
    cluster.repair();
    fences.list().forEach(fences::remove);
    fences.awaitEnforced(TIMEOUT);
    connection.close();
  }

  private static ByteString wire(String key) {
    return TXN.toWire(ByteString.copyFromUtf8(key));
  }

  private static ByteString stored(String key) {
    return ByteString.copyFrom(TXN.toStored(wire(key)).bytes());
  }

  private WriteFence fence(int keyspace) {
    var fence = fences.put(WriteFence.of(keyspace, Reason.STANDBY, TOKEN, ByteString.EMPTY));
    fences.awaitEnforced(TIMEOUT);
    return fence;
  }

  private static void assertRejected(ThrowingCallable... writes) {
    for (var write : writes) {
      assertThatExceptionOfType(RejectedException.class)
          .isThrownBy(write)
          .withMessageContaining(REFUSAL);
    }
  }

  private PrewriteRequest.Builder prewrite(String key) {
    return PrewriteRequest.newBuilder()
        .setContext(context)
        .setPrimaryLock(wire(key))
        .setStartVersion(client.txn().timestamp())
        .setLockTtl(1)
        .addMutations(Mutation.newBuilder().setKey(wire(key)).setValue(wire("value")));
  }

  @ParameterizedTest
  @ValueSource(ints = {WriteFence.WHOLE_CLUSTER, 0})
  void everyWriteOfTheClientIsRejectedAndReadsGoOn(int keyspace) {
    var raw = client.raw();
    var txn = client.txn();
    fence(keyspace);

    assertRejected(
        () -> raw.put("k", "2"),
        () -> raw.batchPut(Map.of("k", "2", "l", "2", "m", "2")),
        () -> raw.compareAndSwap("k", "1", "2"),
        () -> raw.delete("k"),
        () -> raw.batchDelete("k", "l"),
        () -> raw.deleteRange(Range.all()),
        () -> client.functions().add("k", 1),
        () -> txn.execute(one -> one.put("k", "2")),
        () -> txn.executePessimistic(one -> one.getForUpdate("k")),
        () -> txn.context().client().deleteRange(wire("a"), wire("z")));

    assertThat(raw.get("k")).contains("1");
    assertThat(txn.snapshot().get("k")).contains("1");
    var ifAbsent = ConditionalWrite.create().ifAbsent("k").put("k", "2");
    assertThat(client.functions().putIf(ifAbsent)).as("a function that does not write").isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {WriteFence.WHOLE_CLUSTER, 0})
  void everyOtherWriteIsRefused(int keyspace) throws InterruptedException, StatusException {
    var kv = TikvGrpc.newBlockingStub(store);
    var restore = RestoreGrpc.newBlockingStub(store);
    var importer = ImportSSTGrpc.newBlockingStub(store);
    var start = wire("a");
    var end = wire("z");
    var file = stageFile(keyspace);
    fence(keyspace);

    List<Message> responses =
        List.of(
            kv.kvPrewrite(prewrite("k").build()),
            kv.kvPrewrite(prewrite("k").setUseAsyncCommit(true).build()),
            kv.kvFlush(
                FlushRequest.newBuilder()
                    .setContext(context)
                    .addMutations(Mutation.newBuilder().setKey(start))
                    .build()),
            kv.unsafeDestroyRange(
                UnsafeDestroyRangeRequest.newBuilder().setStartKey(start).setEndKey(end).build()),
            kv.kvPrepareFlashbackToVersion(
                PrepareFlashbackToVersionRequest.newBuilder().setStartKey(start).build()),
            kv.kvFlashbackToVersion(
                FlashbackToVersionRequest.newBuilder().setStartKey(start).build()),
            restore.write(
                RestoreWriteRequest.newBuilder()
                    .setContext(context)
                    .addRecords(RestoreRecord.newBuilder().setKey(stored("k")))
                    .build()),
            restore.clear(RestoreClearRequest.newBuilder().setContext(context).build()),
            RecordsGrpc.newBlockingStub(store)
                .repair(
                    RepairRecordsRequest.newBuilder()
                        .setContext(context)
                        .addKeys(stored("k"))
                        .setStartTs(1)
                        .build()),
            importer.ingest(IngestRequest.newBuilder().setContext(context).setSst(file).build()),
            importer.multiIngest(
                MultiIngestRequest.newBuilder().setContext(context).addSsts(file).build()));

    assertThat(responses).allSatisfy(response -> assertThat(response).asString().contains(REFUSAL));
    assertThat(client.txn().snapshot().get("k")).contains("1");
  }

  private SSTMeta stageFile(int number) throws InterruptedException, StatusException {
    byte[] uuid = new byte[16];
    uuid[0] = (byte) number;
    var meta = SSTMeta.newBuilder().setUuid(ByteString.copyFrom(uuid)).setApiVersion(APIVersion.V2);
    var batch = WriteRequest.newBuilder();
    batch
        .getBatchBuilder()
        .setCommitTs(client.txn().timestamp())
        .addPairsBuilder()
        .setKey(wire("k"))
        .setValue(wire("imported"));
    var write =
        ClientCalls.blockingClientStreamingCall(
            store, ImportSSTGrpc.getWriteMethod(), CallOptions.DEFAULT);
    write.write(WriteRequest.newBuilder().setMeta(meta).build());
    write.write(batch.build());
    write.halfClose();
    return write.read().getMetas(0);
  }

  @Test
  void prewrittenTransactionsAreCommittedOrRolledBack() {
    var kv = TikvGrpc.newBlockingStub(store);
    var committed = prewrite("committed").build();
    assertThat(kv.kvPrewrite(committed)).hasToString("");
    assertThat(kv.kvPrewrite(prewrite("abandoned").build())).hasToString("");
    fence(WriteFence.WHOLE_CLUSTER);

    var commit =
        CommitRequest.newBuilder()
            .setContext(context)
            .setStartVersion(committed.getStartVersion())
            .setCommitVersion(client.txn().timestamp())
            .addKeys(wire("committed"));
    assertThat(kv.kvCommit(commit.build()).hasError()).isFalse();

    assertThat(client.txn().snapshot().get("committed")).isPresent();
    assertThat(client.txn().snapshot().get("abandoned")).isEmpty();
  }

  @Test
  void aFunctionCallFromBeforeTheFenceCanBeRepeated() {
    var functions = client.functions().withRequestId("once");
    assertThat(functions.add("counter", 1)).isEqualTo(1);
    fence(WriteFence.WHOLE_CLUSTER);

    assertThat(functions.add("counter", 1)).isEqualTo(1);
  }

  @Test
  void theTokenPassesUntilItsFenceIsRemoved(EmbeddedCluster cluster) {
    var builder = CairnClient.builder(cluster.pdAddresses()).keyspace("DEFAULT").fenceToken(TOKEN);
    try (var owner = builder.connect()) {
      var fence = fence(0);
      owner.raw().put("owned", "1");
      owner.txn().execute(txn -> txn.put("owned", "1"));
      assertThat(owner.functions().add("owned", 1)).isEqualTo(2);

      fences.remove(fence);
      fences.awaitEnforced(TIMEOUT);

      assertRejected(() -> owner.raw().put("owned", "3"));
      assertThat(client.functions().add("owned", 1)).isEqualTo(3);
      assertThatExceptionOfType(WriteFenceException.class)
          .isThrownBy(() -> fences.put(fence))
          .matches(e -> e.kind() == WriteFenceException.Kind.CONFLICT);
    }
  }

  @Test
  void aFenceOfAnotherKeyspaceRefusesNothing() {
    fence(5);

    client.raw().put("k", "2");
    client.txn().execute(txn -> txn.put("k", "2"));
  }

  @Test
  void aFenceIsNotEnforcedWhileAnEarlierWriteIsRunning(EmbeddedCluster cluster) {
    long id = cluster.storeIds().getFirst();
    var kv = TikvGrpc.newFutureStub(store);
    var request = prewrite("slow").setTryOnePc(true).build();
    cluster.hangDisk(id);
    var write = kv.kvPrewrite(request);
    // The store has admitted the prewrite once it has answered a later call on that connection.
    var _ =
        RestoreGrpc.newBlockingStub(store).describe(RestoreDescribeRequest.getDefaultInstance());
    var _ = fences.put(WriteFence.of(0, Reason.CUT_OVER, 0, ByteString.EMPTY));

    assertThatExceptionOfType(WriteFenceException.class)
        .isThrownBy(() -> fences.awaitEnforced(Duration.ofMillis(300)))
        .matches(e -> e.kind() == WriteFenceException.Kind.NOT_ENFORCED)
        .withMessageContaining("store " + id);
    assertThat(write).isNotDone();

    cluster.resumeDisk(id);
    fences.awaitEnforced(TIMEOUT);
    assertThat(client.txn().snapshot().get("slow")).isPresent();
  }
}
