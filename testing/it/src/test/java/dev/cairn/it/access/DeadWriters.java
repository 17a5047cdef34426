package dev.cairn.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.List;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.MvccGetByKeyRequest;
import kvproto.kvrpcpb.MvccGetByKeyResponse;
import kvproto.kvrpcpb.MvccInfo;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;

/// Leaves the expired locks of transactions in the keyspace `one`. Each changes the keys `NAME/a`,
/// its primary, and `NAME/b` from `old` to `new`.
record DeadWriters(RolesFixture cluster) {
  /// How far a writer got.
  enum Stage {
    /// Async commit with both locks, which means committed.
    ASYNC_LOCKED,
    /// The same, and the secondary key is committed.
    ASYNC_HALF_COMMITTED,
    /// Async commit with only the primary lock, which is undecided.
    ASYNC_HALF_LOCKED,
    /// The same, and the secondary key is rolled back.
    ASYNC_HALF_ROLLED_BACK,
    /// Two-phase commit with both locks, which is undecided.
    LOCKED,
    /// The same with a TTL of 0, which in a status means that there is no lock.
    LOCKED_WITHOUT_TTL,
    /// Two-phase commit with only the secondary lock.
    PRIMARY_MISSING
  }

  static ByteString key(String name) {
    return RolesFixture.key('x', 1, name);
  }

  /// Returns the transaction's start ts.
  long leave(String name, Stage stage) {
    long startTs;
    try (var client = cluster.client("one", "one")) {
      client.txn().execute(txn -> List.of("/a", "/b").forEach(key -> txn.put(name + key, "old")));
      startTs = client.txn().timestamp();
    }
    var primary = key(name + "/a");
    var secondary = key(name + "/b");
    var context = cluster.context(primary);
    boolean isAsync = stage.name().startsWith("ASYNC");
    var prewrite =
        PrewriteRequest.newBuilder()
            .setContext(context)
            .setPrimaryLock(primary)
            .setStartVersion(startTs)
            .setMinCommitTs(startTs + 1)
            .setLockTtl(stage == Stage.LOCKED_WITHOUT_TTL ? 0 : 1)
            .setUseAsyncCommit(isAsync)
            .addAllSecondaries(isAsync ? List.of(secondary) : List.of());
    var keys =
        switch (stage) {
          case ASYNC_HALF_LOCKED, ASYNC_HALF_ROLLED_BACK -> List.of(primary);
          case PRIMARY_MISSING -> List.of(secondary);
          default -> List.of(primary, secondary);
        };
    var value = ByteString.copyFromUtf8("new");
    keys.forEach(key -> prewrite.addMutations(Mutation.newBuilder().setKey(key).setValue(value)));
    long commitTs = ((PrewriteResponse) send(prewrite.build())).getMinCommitTs();
    assertThat(commitTs != 0).as("async commit").isEqualTo(isAsync);
    if (stage == Stage.ASYNC_HALF_COMMITTED) {
      var commit = CommitRequest.newBuilder().setContext(context).addKeys(secondary);
      send(commit.setStartVersion(startTs).setCommitVersion(commitTs).build());
    } else if (stage == Stage.ASYNC_HALF_ROLLED_BACK) {
      var rollback = BatchRollbackRequest.newBuilder().setContext(context).addKeys(secondary);
      send(rollback.setStartVersion(startTs).build());
    }
    return startTs;
  }

  /// The locks and versions of both keys.
  List<MvccInfo> records(String name) {
    return List.of(key(name + "/a"), key(name + "/b")).stream()
        .map(key -> MvccGetByKeyRequest.newBuilder().setContext(cluster.context(key)).setKey(key))
        .map(request -> ((MvccGetByKeyResponse) send(request.build())).getInfo())
        .toList();
  }

  private Message send(Message request) {
    var response = Calls.unary(cluster.storeChannel("one", false), request);
    assertThat(response.toString()).doesNotContain("error");
    return response;
  }
}
