package dev.cairn.it.memory;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.it.cluster.RealCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import kvproto.import_sstpb.MultiIngestRequest;
import kvproto.import_sstpb.Pair;
import kvproto.import_sstpb.SSTMeta;
import kvproto.import_sstpb.WriteBatch;
import kvproto.import_sstpb.WriteRequest;
import kvproto.import_sstpb.WriteResponse;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.RawBatchPutRequest;
import kvproto.pdpb.TsoRequest;
import kvproto.pdpb.TsoResponse;

/// Writes each [DataSet] to the store in large requests, without a client library.
final class DataLoader {
  static final ByteString LONG_PRIMARY = ByteString.copyFromUtf8("z/locks/" + "p".repeat(8_000));

  /// The locks belong to transactions that are alive for the whole test.
  static final long LOCK_TTL_MILLIS = 3_600_000;

  private static final int BATCH_BYTES = 7 << 20;
  private static final int OVERHEAD_BYTES = 100;

  private final GrpcCaller store;
  private final GrpcCaller pd;
  private long manyLocksTs;
  private long longLocksTs;

  DataLoader(GrpcCaller store, GrpcCaller pd) {
    this.store = store;
    this.pd = pd;
  }

  long timestamp() {
    var time =
        pd.call("pdpb.PD/Tso", List.of(TsoRequest.newBuilder().setCount(1)), _ -> true)
            .last(TsoResponse.class)
            .getTimestamp();
    return Timestamps.of(time.getPhysical(), time.getLogical());
  }

  /// The start ts of the transaction that holds these locks.
  long startTs(DataSet locks) {
    return locks == DataSet.MANY_LOCKS ? manyLocksTs : longLocksTs;
  }

  /// Writes every set but the locks.
  void writePairs() {
    importSmallPairsAndVersions();
    for (var set :
        List.of(DataSet.RAW_LARGE_VALUES, DataSet.RAW_LONG_KEYS, DataSet.RAW_SMALL_PAIRS)) {
      inBatches(set, 0, keys -> write("tikvpb.Tikv/RawBatchPut", rawPut(keys, set.value())));
    }
    for (var set : List.of(DataSet.TXN_LARGE_VALUES, DataSet.TXN_LONG_KEYS)) {
      inBatches(set, 0, keys -> commit(mutations(Op.Put, keys, set.value())));
    }
    var versions = DataSet.TXN_LARGE_VERSIONS;
    for (int i = 0; i < LoadedCluster.LARGE_VERSIONS; i++) {
      commit(mutations(Op.Put, versions.keys(0, 1), versions.value()));
    }
  }

  void writeLocks() {
    manyLocksTs = timestamp();
    lock(DataSet.MANY_LOCKS, DataSet.MANY_LOCKS.key(0));
    longLocksTs = timestamp();
    write(
        "tikvpb.Tikv/KvPrewrite",
        prewrite(
            mutations(Op.Put, List.of(LONG_PRIMARY), ByteString.EMPTY), LONG_PRIMARY, longLocksTs));
    lock(DataSet.LONG_LOCKS, LONG_PRIMARY);
  }

  private void lock(DataSet set, ByteString primary) {
    inBatches(
        set,
        primary.size(),
        keys ->
            write(
                "tikvpb.Tikv/KvPrewrite",
                prewrite(mutations(Op.Put, keys, set.value()), primary, startTs(set))
                    .setTxnSize(set.count)));
  }

  private static void inBatches(DataSet set, int extraBytes, Consumer<List<ByteString>> write) {
    int step = BATCH_BYTES / (set.key(0).size() + set.valueBytes + extraBytes + OVERHEAD_BYTES);
    for (int from = 0; from < set.count; from += step) {
      write.accept(set.keys(from, from + step));
    }
  }

  /// Commits in one phase, and returns the start ts.
  long commit(List<Mutation> mutations) {
    long startTs = timestamp();
    write(
        "tikvpb.Tikv/KvPrewrite",
        prewrite(mutations, mutations.getFirst().getKey(), startTs)
            .setTryOnePc(true)
            .setMinCommitTs(startTs + 1));
    return startTs;
  }

  private void importSmallPairsAndVersions() {
    var batches = new ArrayList<WriteBatch>();
    long now = timestamp();

    var versions = DataSet.TXN_SMALL_VERSIONS;
    for (int i = 0; i < LoadedCluster.SMALL_VERSIONS; i++) {
      batches.add(importBatch(versions.keys(0, 1), versions.value(), now - i));
    }
    var small = DataSet.TXN_SMALL_PAIRS;
    inBatches(small, 0, keys -> batches.add(importBatch(keys, small.value(), now)));
    write(
        "import_sstpb.ImportSST/MultiIngest",
        MultiIngestRequest.newBuilder()
            .addAllSsts(stage(batches).last(WriteResponse.class).getMetasList()));
  }

  static WriteBatch importBatch(List<ByteString> keys, ByteString value, long commitTs) {
    return WriteBatch.newBuilder()
        .setCommitTs(commitTs)
        .addAllPairs(importPairs(keys, value))
        .build();
  }

  static List<Pair> importPairs(List<ByteString> keys, ByteString value) {
    return keys.stream().map(key -> Pair.newBuilder().setKey(key).setValue(value).build()).toList();
  }

  /// Stages the batches as one file for an ingest.
  Outcome stage(List<WriteBatch> batches) {
    var requests = new ArrayList<>(List.of(WriteRequest.newBuilder().setMeta(newFile())));
    batches.forEach(batch -> requests.add(WriteRequest.newBuilder().setBatch(batch)));
    return store.call("import_sstpb.ImportSST/Write", requests, GrpcCaller.TO_THE_END);
  }

  SSTMeta newFile() {
    var uuid = ByteString.fromHex(UUID.randomUUID().toString().replace("-", ""));
    return (SSTMeta) store.addressed(SSTMeta.newBuilder().setUuid(uuid));
  }

  /// Repeats the request while the store is busy.
  void write(String method, Message.Builder request) {
    RealCluster.awaiting(method + " is admitted")
        .until(
            () -> store.call(method, request),
            outcome -> !outcome.error().contains("server_is_busy"))
        .assertAnswer();
  }

  static RawBatchPutRequest.Builder rawPut(List<ByteString> keys, ByteString value) {
    var request = RawBatchPutRequest.newBuilder();
    keys.forEach(key -> request.addPairs(KvPair.newBuilder().setKey(key).setValue(value)));
    return request;
  }

  static List<Mutation> mutations(Op op, List<ByteString> keys, ByteString value) {
    return keys.stream()
        .map(key -> Mutation.newBuilder().setOp(op).setKey(key).setValue(value).build())
        .toList();
  }

  static PrewriteRequest.Builder prewrite(
      List<Mutation> mutations, ByteString primary, long startTs) {
    return PrewriteRequest.newBuilder()
        .addAllMutations(mutations)
        .setPrimaryLock(primary)
        .setStartVersion(startTs)
        .setLockTtl(LOCK_TTL_MILLIS);
  }
}
