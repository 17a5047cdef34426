package dev.cairn.it.memory;

import static dev.cairn.it.memory.DataLoader.LOCK_TTL_MILLIS;
import static dev.cairn.it.memory.DataLoader.LONG_PRIMARY;
import static dev.cairn.it.memory.DataLoader.mutations;
import static dev.cairn.it.memory.DataSet.LONG_LOCKS;
import static dev.cairn.it.memory.DataSet.MANY_LOCKS;
import static dev.cairn.it.memory.DataSet.TXN_LARGE_VALUES;
import static dev.cairn.it.memory.DataSet.TXN_LARGE_VERSIONS;
import static dev.cairn.it.memory.DataSet.TXN_LONG_KEYS;
import static dev.cairn.it.memory.DataSet.TXN_SMALL_PAIRS;
import static dev.cairn.it.memory.DataSet.TXN_SMALL_VERSIONS;
import static dev.cairn.it.memory.TikvCases.LARGEST_VALUE;
import static dev.cairn.it.memory.TikvCases.NO_LIMIT;
import static dev.cairn.it.memory.TikvCases.ONE_BYTE;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.BufferBatchGetRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CleanupRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.DeleteRangeRequest;
import kvproto.kvrpcpb.FlashbackToVersionRequest;
import kvproto.kvrpcpb.FlushRequest;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.MvccGetByKeyRequest;
import kvproto.kvrpcpb.MvccGetByStartTsRequest;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.PrepareFlashbackToVersionRequest;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ScanLockRequest;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.kvrpcpb.SplitRegionRequest;
import kvproto.kvrpcpb.TxnHeartBeatRequest;
import kvproto.kvrpcpb.UnsafeDestroyRangeRequest;

/// The transactional methods of `tikvpb.Tikv`.
record TxnCases(Catalog catalog, TikvCases tikv, DataLoader loader) {
  private static final ByteString LAST = ByteString.fromHex("ff");
  private static final List<DataSet> LOCKS = List.of(LONG_LOCKS, MANY_LOCKS);

  /// A number of keys that one write can have, and the most that a request can.
  private static final List<Integer> KEY_COUNTS = List.of(5_000, 600_000);

  private long now() {
    return loader.timestamp();
  }

  void addReads() {
    for (var set :
        List.of(TXN_LARGE_VALUES, TXN_LONG_KEYS, TXN_SMALL_PAIRS, MANY_LOCKS, LONG_LOCKS)) {
      tikv.read(
          "KvBatchGet",
          set.name(),
          () -> BatchGetRequest.newBuilder().addAllKeys(set.mostKeys()).setVersion(now()));
      tikv.read("KvScan", set.name(), () -> scan().setStartKey(set.start()));
    }
    tikv.callOnly(
        "KvScan", "backwards", () -> scan().setStartKey(TXN_LARGE_VALUES.end()).setReverse(true));
    tikv.read(
        "KvBatchGet",
        "one large value many times",
        () ->
            BatchGetRequest.newBuilder()
                .addAllKeys(Collections.nCopies(100_000, TXN_LARGE_VALUES.key(0)))
                .setVersion(now()));
    for (var set : List.of(TXN_LARGE_VERSIONS, TXN_SMALL_VERSIONS)) {
      tikv.read(
          "KvGet", set.name(), () -> GetRequest.newBuilder().setKey(set.key(0)).setVersion(now()));
      tikv.callOnly(
          "MvccGetByKey", set.name(), () -> MvccGetByKeyRequest.newBuilder().setKey(set.key(0)));
    }
    tikv.callOnly(
        "MvccGetByStartTs",
        TXN_LARGE_VERSIONS.name(),
        () -> {
          var put = mutations(Op.Put, TXN_LARGE_VERSIONS.keys(0, 1), ONE_BYTE);
          return MvccGetByStartTsRequest.newBuilder().setStartTs(loader.commit(put));
        });
    for (var set : LOCKS) {
      tikv.read(
          "KvScanLock",
          set.name(),
          () -> ScanLockRequest.newBuilder().setStartKey(set.start()).setMaxVersion(now()));
      tikv.write(
          "KvCheckSecondaryLocks",
          set.name(),
          () ->
              CheckSecondaryLocksRequest.newBuilder()
                  .addAllKeys(set.mostKeys())
                  .setStartVersion(loader.startTs(set)));
    }
    tikv.read(
        "KvCheckTxnStatus",
        "a long primary key",
        () ->
            CheckTxnStatusRequest.newBuilder()
                .setPrimaryKey(LONG_PRIMARY)
                .setLockTs(loader.startTs(LONG_LOCKS))
                .setCurrentTs(now()));
    tikv.read(
        "KvTxnHeartBeat",
        "a long primary key",
        () ->
            TxnHeartBeatRequest.newBuilder()
                .setPrimaryLock(LONG_PRIMARY)
                .setStartVersion(loader.startTs(LONG_LOCKS))
                .setAdviseLockTtl(2 * LOCK_TTL_MILLIS));
  }

  private ScanRequest.Builder scan() {
    return ScanRequest.newBuilder().setLimit(NO_LIMIT).setVersion(now());
  }

  void addWrites() {
    tikv.write("KvPrewrite", "the largest value", () -> prewrite(tikv.newKeys(1), LARGEST_VALUE));
    for (int count : KEY_COUNTS) {
      tikv.write("KvPrewrite", count + " keys", () -> prewrite(tikv.newKeys(count), ONE_BYTE));
      tikv.write("KvPessimisticLock", count + " keys", () -> lock(tikv.newKeys(count)));
      tikv.write("KvFlush", count + " keys", () -> flush(tikv.newKeys(count), ONE_BYTE));
      tikv.write(
          "KvBatchRollback",
          count + " keys",
          () ->
              BatchRollbackRequest.newBuilder()
                  .addAllKeys(tikv.newKeys(count))
                  .setStartVersion(now()));
      tikv.write(
          "KVPessimisticRollback",
          count + " keys",
          () ->
              PessimisticRollbackRequest.newBuilder()
                  .addAllKeys(tikv.newKeys(count))
                  .setStartVersion(now())
                  .setForUpdateTs(now()));
    }
    tikv.write(
        "KvPrewrite",
        "more keys than an entry holds",
        () -> prewrite(tikv.newKeys(150_000), ONE_BYTE));
    var longKey = ByteString.copyFromUtf8("n/" + "p".repeat(8_000));
    tikv.write(
        "KvPrewrite",
        "a long primary key",
        () -> prewrite(tikv.newKeys(25_000), ONE_BYTE).setPrimaryLock(longKey));
    tikv.write(
        "KvPessimisticLock",
        "a long primary key",
        () -> lock(tikv.newKeys(25_000)).setPrimaryLock(longKey));
    tikv.write(
        "KvFlush",
        "a long primary key",
        () -> flush(tikv.newKeys(25_000), ONE_BYTE).setPrimaryKey(longKey));
    tikv.write(
        "KvPrewrite",
        "many secondaries",
        () ->
            prewrite(tikv.newKeys(1), ONE_BYTE)
                .setUseAsyncCommit(true)
                .addAllSecondaries(tikv.newKeys(400_000)));
    addWritesThatRead();
  }

  private void addWritesThatRead() {
    for (var set : LOCKS) {
      tikv.write("KvPrewrite", set.name(), () -> prewrite(set.keys(0, 25_000), ONE_BYTE));
      tikv.write("KvPessimisticLock", set.name(), () -> lock(set.keys(0, 25_000)));
      tikv.write("KvFlush", set.name(), () -> flush(set.keys(0, 25_000), ONE_BYTE));
    }
    tikv.write(
        "KvPessimisticLock",
        "returning large values",
        () -> lock(TXN_LARGE_VALUES.mostKeys()).setReturnValues(true));
    tikv.write(
        "KvCleanup",
        "many versions",
        () -> CleanupRequest.newBuilder().setKey(TXN_SMALL_VERSIONS.key(0)).setStartVersion(1));
    tikv.read(
        "KvBufferBatchGet",
        "one large value many times",
        () -> {
          var flush = flush(tikv.newKeys(1), LARGEST_VALUE);
          loader.write("tikvpb.Tikv/KvFlush", flush);
          return BufferBatchGetRequest.newBuilder()
              .addAllKeys(Collections.nCopies(1_000, flush.getPrimaryKey()))
              .setVersion(flush.getStartTs());
        });
    tikv.callOnly(
        "KVPessimisticRollback",
        "the whole Region",
        () -> PessimisticRollbackRequest.newBuilder().setStartVersion(now()).setForUpdateTs(now()));
  }

  private PrewriteRequest.Builder prewrite(List<ByteString> keys, ByteString value) {
    return DataLoader.prewrite(mutations(Op.Put, keys, value), keys.getFirst(), now());
  }

  private PessimisticLockRequest.Builder lock(List<ByteString> keys) {
    long startTs = now();
    return PessimisticLockRequest.newBuilder()
        .addAllMutations(mutations(Op.PessimisticLock, keys, ByteString.EMPTY))
        .setPrimaryLock(keys.getFirst())
        .setStartVersion(startTs)
        .setForUpdateTs(startTs)
        .setLockTtl(LOCK_TTL_MILLIS)
        .setWaitTimeout(-1);
  }

  private FlushRequest.Builder flush(List<ByteString> keys, ByteString value) {
    return FlushRequest.newBuilder()
        .addAllMutations(mutations(Op.Put, keys, value))
        .setPrimaryKey(keys.getFirst())
        .setStartTs(now())
        .setGeneration(1)
        .setLockTtl(LOCK_TTL_MILLIS);
  }

  /// Removes some locks, rewrites the large values, and then deletes everything.
  void addDeletions() {
    tikv.write(
        "KvCommit",
        MANY_LOCKS.name(),
        () ->
            CommitRequest.newBuilder()
                .addAllKeys(MANY_LOCKS.keys(0, 25_000))
                .setStartVersion(loader.startTs(MANY_LOCKS))
                .setCommitVersion(now()));
    tikv.write(
        "KvResolveLock",
        "many keys",
        () ->
            ResolveLockRequest.newBuilder()
                .addAllKeys(tikv.newKeys(50_000))
                .setStartVersion(now()));
    tikv.callOnly(
        "KvResolveLock",
        LONG_LOCKS.name(),
        () ->
            ResolveLockRequest.newBuilder()
                .setStartVersion(loader.startTs(LONG_LOCKS))
                .setCommitVersion(now()));
    addFlashback();
    tikv.write(
        "KvDeleteRange",
        "the large values",
        () ->
            DeleteRangeRequest.newBuilder()
                .setStartKey(TXN_LARGE_VALUES.start())
                .setEndKey(TXN_LARGE_VALUES.end()));
    tikv.callOnly(
        "KvDeleteRange",
        "everything",
        () -> DeleteRangeRequest.newBuilder().setStartKey(ONE_BYTE).setEndKey(LAST));
    tikv.callOnly(
        "UnsafeDestroyRange",
        "everything",
        () -> UnsafeDestroyRangeRequest.newBuilder().setStartKey(ONE_BYTE).setEndKey(LAST));
  }

  private void addFlashback() {
    var set = TXN_LARGE_VALUES;
    var version = new AtomicLong();
    var startTs = new AtomicLong();
    catalog.prepare(
        "delete the large values",
        () -> {
          version.set(now());
          loader.commit(mutations(Op.Del, set.mostKeys(), ByteString.EMPTY));
          startTs.set(now());
        });
    tikv.write(
        "KvPrepareFlashbackToVersion",
        set.name(),
        () ->
            PrepareFlashbackToVersionRequest.newBuilder()
                .setStartKey(set.start())
                .setEndKey(set.end())
                .setVersion(version.get())
                .setStartTs(startTs.get()));
    tikv.callOnly(
        "KvFlashbackToVersion",
        set.name(),
        () ->
            FlashbackToVersionRequest.newBuilder()
                .setStartKey(set.start())
                .setEndKey(set.end())
                .setVersion(version.get())
                .setStartTs(startTs.get())
                .setCommitTs(now()));
  }

  /// The Region has another epoch afterwards.
  void addSplit() {
    tikv.callOnly(
        "SplitRegion",
        "many keys",
        () -> SplitRegionRequest.newBuilder().addAllSplitKeys(tikv.newKeys(50_000)));
  }
}
