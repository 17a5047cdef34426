package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.mvcc.command.AcquirePessimisticLock;
import dev.cairn.mvcc.command.BatchRollback;
import dev.cairn.mvcc.command.CheckSecondaryLocks;
import dev.cairn.mvcc.command.CheckTxnStatus;
import dev.cairn.mvcc.command.Cleanup;
import dev.cairn.mvcc.command.Commit;
import dev.cairn.mvcc.command.Flush;
import dev.cairn.mvcc.command.PessimisticRollback;
import dev.cairn.mvcc.command.Prewrite;
import dev.cairn.mvcc.command.ResolveLock;
import dev.cairn.mvcc.command.TxnDecisions;
import dev.cairn.mvcc.command.TxnHeartBeat;
import dev.cairn.mvcc.read.MvccReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import kvproto.kvrpcpb.Assertion;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksResponse;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.CleanupRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.FlushRequest;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteRequest.PessimisticAction;
import kvproto.kvrpcpb.PrewriteResponse;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.TxnHeartBeatRequest;

/// Drives one transaction, as its client and as other clients that meet its locks. The primary key
/// defaults to the first key written or locked. Third-person methods assert success (`prewrites`);
/// the others return the result (`prewrite`).
final class TestTxn {
  private final SingleRegionStore region;
  private final long startTs;
  private final PrewriteRequest.Builder request;

  TestTxn(SingleRegionStore region, long startTs) {
    this.region = region;
    this.startTs = startTs;
    this.request = PrewriteRequest.newBuilder().setStartVersion(startTs);
  }

  /// Customizes later prewrite requests.
  TestTxn with(Consumer<PrewriteRequest.Builder> change) {
    change.accept(request);
    return this;
  }

  TestTxn primary(String key) {
    request.setPrimaryLock(bytes(key));
    return this;
  }

  TestTxn forUpdate(long timestamp) {
    request.setForUpdateTs(timestamp);
    return this;
  }

  TestTxn inOnePhase() {
    request.setTryOnePc(true);
    return this;
  }

  TestTxn async(String... secondaries) {
    request.setUseAsyncCommit(true).clearSecondaries().addAllSecondaries(all(secondaries));
    return this;
  }

  /// Adds a mutation to the next prewrite.
  TestTxn put(String key, String value) {
    return write(Op.Put, key, value);
  }

  TestTxn insert(String key, String value) {
    return write(Op.Insert, key, value);
  }

  TestTxn delete(String key) {
    return write(Op.Del, key, "");
  }

  TestTxn lock(String key) {
    return write(Op.Lock, key, "");
  }

  TestTxn mustNotExist(String key) {
    return write(Op.CheckNotExists, key, "");
  }

  TestTxn write(Op op, String key, String value) {
    if (request.getPrimaryLock().isEmpty()) {
      primary(key);
    }
    request.addMutations(
        Mutation.newBuilder()
            .setOp(op)
            .setKey(bytes(key))
            .setValue(ByteString.copyFromUtf8(value)));
    return this;
  }

  /// Sets the assertion of the last added mutation.
  TestTxn withAssertion(Assertion assertion) {
    int last = request.getMutationsCount() - 1;
    request.getMutationsBuilder(last).setAssertion(assertion);
    return this;
  }

  /// Sets the pessimistic action of the last added mutation.
  TestTxn withAction(PessimisticAction action) {
    while (request.getPessimisticActionsCount() < request.getMutationsCount()) {
      request.addPessimisticActions(PessimisticAction.SKIP_PESSIMISTIC_CHECK);
    }
    request.setPessimisticActions(request.getMutationsCount() - 1, action);
    return this;
  }

  /// Puts a key that is already locked pessimistically.
  TestTxn putLocked(String key, String value) {
    return put(key, value).withAction(PessimisticAction.DO_PESSIMISTIC_CHECK);
  }

  /// Sends the added mutations, or repeats the last request if there are no new ones.
  PendingResponse<PrewriteResponse> sendPrewrite() {
    return region.send(new Prewrite(request.build()));
  }

  PrewriteResponse prewrite() {
    return sendPrewrite().get();
  }

  /// Describes why the prewrite fails.
  String prewriteError() {
    return describe(prewrite().getErrorsList());
  }

  TestTxn prewrites() {
    assertThat(prewriteError()).isEmpty();
    return this;
  }

  /// Takes alternating keys and values.
  TestTxn prewrites(String... pairs) {
    for (int i = 0; i < pairs.length; i += 2) {
      put(pairs[i], pairs[i + 1]);
    }
    return prewrites();
  }

  /// Flushes and clears the added mutations, and describes the result.
  String flush(long generation) {
    var part =
        FlushRequest.newBuilder()
            .setStartTs(startTs)
            .setPrimaryKey(request.getPrimaryLock())
            .setGeneration(generation)
            .setLockTtl(request.getLockTtl())
            .setAssertionLevel(request.getAssertionLevel())
            .addAllMutations(request.getMutationsList());
    request.clearMutations();
    return describe(region.send(new Flush(part.build())).get().getErrorsList());
  }

  TestTxn flushes(long generation) {
    assertThat(flush(generation)).isEmpty();
    return this;
  }

  /// The transaction's own write to a key; `gone` for a delete.
  String written(String key) {
    try (var versions = new MvccReader(region.kv.engine)) {
      byte[] value = versions.bufferedValue(SingleRegionStore.stored(key), startTs);
      if (value == null) {
        return "nothing";
      }
      return value.length == 0 ? "gone" : new String(value, StandardCharsets.UTF_8);
    }
  }

  /// Returns the commit error, empty on success.
  String commit(long commitTs, String... keys) {
    var commit =
        CommitRequest.newBuilder()
            .setStartVersion(startTs)
            .setCommitVersion(commitTs)
            .addAllKeys(keys.length == 0 ? written() : all(keys));
    var response = region.send(new Commit(commit.build())).get();
    return response.hasError() ? KeyErrorText.of(response.getError()) : "";
  }

  /// Commits all written keys if none are given.
  TestTxn commitsAt(long commitTs, String... keys) {
    assertThat(commit(commitTs, keys)).isEmpty();
    return this;
  }

  private List<ByteString> written() {
    return request.getMutationsList().stream().map(Mutation::getKey).toList();
  }

  String rollBack(String... keys) {
    var rollback =
        BatchRollbackRequest.newBuilder()
            .setStartVersion(startTs)
            .addAllKeys(keys.length == 0 ? written() : all(keys));
    var response =
        region
            .send(
                new BatchRollback(rollback.build(), new TxnDecisions(TxnDecisions.Trust.VERIFIED)))
            .get();
    return response.hasError() ? KeyErrorText.of(response.getError()) : "";
  }

  TestTxn rollsBack(String... keys) {
    assertThat(rollBack(keys)).isEmpty();
    return this;
  }

  /// Sends `Cleanup` for the primary key: `committed at 7`, `rolled back`, or the error.
  String cleanUp(String key, long now) {
    var response =
        region
            .send(
                new Cleanup(
                    CleanupRequest.newBuilder()
                        .setKey(bytes(key))
                        .setStartVersion(startTs)
                        .setCurrentTs(now)
                        .build(),
                    new TxnDecisions(TxnDecisions.Trust.VERIFIED)))
            .get();
    if (response.hasError()) {
      return KeyErrorText.of(response.getError());
    }
    return response.getCommitVersion() == 0
        ? "rolled back"
        : "committed at " + response.getCommitVersion();
  }

  /// Sends `CheckTxnStatus`.
  CheckTxnStatusResponse status(String key, Consumer<CheckTxnStatusRequest.Builder> how) {
    var check = CheckTxnStatusRequest.newBuilder().setPrimaryKey(bytes(key)).setLockTs(startTs);
    how.accept(check);
    return region
        .send(new CheckTxnStatus(check.build(), new TxnDecisions(TxnDecisions.Trust.VERIFIED)))
        .get();
  }

  CheckSecondaryLocksResponse secondaries(String... keys) {
    return region
        .send(
            new CheckSecondaryLocks(
                CheckSecondaryLocksRequest.newBuilder()
                    .setStartVersion(startTs)
                    .addAllKeys(all(keys))
                    .build()))
        .get();
  }

  /// Sends `ResolveLock`; a commit ts of 0 rolls back.
  String resolve(long commitTs, String... keys) {
    var response =
        region
            .send(
                ResolveLock.ofKeys(
                    ResolveLockRequest.newBuilder()
                        .setStartVersion(startTs)
                        .setCommitVersion(commitTs)
                        .addAllKeys(all(keys))
                        .build(),
                    new TxnDecisions(TxnDecisions.Trust.VERIFIED)))
            .get();
    return response.hasError() ? KeyErrorText.of(response.getError()) : "";
  }

  /// Returns the TTL after a heartbeat, or the error.
  String heartbeat(String key, long ttlMillis) {
    var response =
        region
            .send(
                new TxnHeartBeat(
                    TxnHeartBeatRequest.newBuilder()
                        .setPrimaryLock(bytes(key))
                        .setStartVersion(startTs)
                        .setAdviseLockTtl(ttlMillis)
                        .build()))
            .get();
    return response.hasError()
        ? KeyErrorText.of(response.getError())
        : response.getLockTtl() + " ms";
  }

  /// Requests pessimistic locks with the store's default wait timeout.
  PendingResponse<PessimisticLockResponse> lockForUpdate(
      Consumer<PessimisticLockRequest.Builder> how, String... keys) {
    var lock =
        PessimisticLockRequest.newBuilder()
            .setStartVersion(startTs)
            .setForUpdateTs(request.getForUpdateTs() == 0 ? startTs : request.getForUpdateTs())
            .setPrimaryLock(request.getPrimaryLock().isEmpty() ? bytes(keys[0]) : primaryKey());
    for (String key : keys) {
      lock.addMutations(Mutation.newBuilder().setOp(Op.PessimisticLock).setKey(bytes(key)));
    }
    how.accept(lock);
    request.setPrimaryLock(lock.getPrimaryLock());
    request.setForUpdateTs(lock.getForUpdateTs());
    return region.send(new AcquirePessimisticLock(lock.build()));
  }

  /// Requests shared locks. The primary key defaults to one that no test locks.
  PendingResponse<PessimisticLockResponse> lockShared(long waitMillis, String... keys) {
    if (request.getPrimaryLock().isEmpty()) {
      primary("primary of " + startTs);
    }
    return lockForUpdate(
        lock ->
            lock.setWaitTimeout(waitMillis)
                .getMutationsBuilderList()
                .forEach(mutation -> mutation.setOp(Op.SharedPessimisticLock)),
        keys);
  }

  /// Does not wait.
  String shareError(String... keys) {
    return describe(lockShared(-1, keys).get().getErrorsList());
  }

  TestTxn shares(String... keys) {
    assertThat(shareError(keys)).isEmpty();
    return this;
  }

  /// Adds a key that already has the transaction's shared lock to the next prewrite.
  TestTxn keepShared(String key) {
    return write(Op.SharedLock, key, "").withAction(PessimisticAction.DO_PESSIMISTIC_CHECK);
  }

  private ByteString primaryKey() {
    return request.getPrimaryLock();
  }

  TestTxn locks(String... keys) {
    assertThat(lockError(keys)).isEmpty();
    return this;
  }

  /// Does not wait.
  String lockError(String... keys) {
    return describe(lockForUpdate(lock -> lock.setWaitTimeout(-1), keys).get().getErrorsList());
  }

  TestTxn unlocks(long forUpdateTs, String... keys) {
    var response =
        region
            .send(
                new PessimisticRollback(
                    PessimisticRollbackRequest.newBuilder()
                        .setStartVersion(startTs)
                        .setForUpdateTs(forUpdateTs)
                        .addAllKeys(all(keys))
                        .build()))
            .get();
    assertThat(response.getErrorsList()).isEmpty();
    return this;
  }

  static String describe(List<KeyError> errors) {
    return errors.stream().map(KeyErrorText::of).collect(Collectors.joining(", "));
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static List<ByteString> all(String... keys) {
    return Arrays.stream(keys).map(TestTxn::bytes).toList();
  }
}
