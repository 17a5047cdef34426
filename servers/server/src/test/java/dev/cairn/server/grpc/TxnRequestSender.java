package dev.cairn.server.grpc;

import com.google.protobuf.ByteString;
import java.util.List;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.CommitResponse;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.GetResponse;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.tikvpb.TikvGrpc;

/// Sends single transactional requests to a store, all with the same context.
record TxnRequestSender(TikvGrpc.TikvBlockingStub stub, Context context) {
  private static final long TTL_MILLIS = 3_000;

  static ByteString bytes(String text) {
    return GrpcTestServer.bytes(text);
  }

  /// Prewrites the keys, with the first as primary.
  PrewriteResponse prewrite(long startTs, String value, String... keys) {
    return stub.kvPrewrite(prewriteRequest(startTs, value, keys).build());
  }

  PrewriteResponse commitInOnePhase(long startTs, String value, String... keys) {
    return stub.kvPrewrite(prewriteRequest(startTs, value, keys).setTryOnePc(true).build());
  }

  PrewriteRequest.Builder prewriteRequest(long startTs, String value, String... keys) {
    var request =
        PrewriteRequest.newBuilder()
            .setContext(context)
            .setStartVersion(startTs)
            .setLockTtl(TTL_MILLIS)
            .setPrimaryLock(bytes(keys[0]));
    for (String key : keys) {
      request.addMutations(
          Mutation.newBuilder().setOp(Op.Put).setKey(bytes(key)).setValue(bytes(value)));
    }
    return request;
  }

  CommitResponse commit(long startTs, long commitTs, String... keys) {
    return stub.kvCommit(
        CommitRequest.newBuilder()
            .setContext(context)
            .setStartVersion(startTs)
            .setCommitVersion(commitTs)
            .addAllKeys(List.of(keys).stream().map(TxnRequestSender::bytes).toList())
            .build());
  }

  /// Prewrites and commits.
  void put(long startTs, String value, String... keys) {
    var locked = prewrite(startTs, value, keys);
    var done = commit(startTs, startTs + 1, keys);
    if (locked.getErrorsCount() > 0 || done.hasError() || done.hasRegionError()) {
      throw new AssertionError(locked + "\n" + done);
    }
  }

  GetResponse get(String key, long timestamp) {
    return stub.kvGet(
        GetRequest.newBuilder()
            .setContext(context)
            .setKey(bytes(key))
            .setVersion(timestamp)
            .build());
  }

  ScanRequest.Builder scan(String start, long timestamp) {
    return ScanRequest.newBuilder()
        .setContext(context)
        .setStartKey(bytes(start))
        .setVersion(timestamp)
        .setLimit(100);
  }

  /// Pairs as `key=value`, locked ones as `key!`.
  List<String> texts(ScanRequest.Builder scan) {
    return stub.kvScan(scan.build()).getPairsList().stream().map(TxnRequestSender::text).toList();
  }

  static String text(KvPair pair) {
    return pair.hasError()
        ? pair.getError().getLocked().getKey().toStringUtf8() + "!"
        : pair.getKey().toStringUtf8() + "=" + pair.getValue().toStringUtf8();
  }
}
