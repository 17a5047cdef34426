package dev.cairn.benchmarks.br;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.txn.TxnStatus;
import dev.cairn.rpc.txn.TxnStatusResolver;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.function.Function;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.tikvpb.TikvGrpc;

/// Resolves a lock as client-go does for BR: it removes only the lock on the reported key.
final class BrLockResolver implements TxnStatusResolver.Rpcs<BrException> {
  private final BrConnection connection;

  BrLockResolver(BrConnection connection) {
    this.connection = connection;
  }

  /// Adds the lock's transaction to the resolved or committed ones of `next`, unless the reader
  /// must wait for it.
  void resolve(LockInfo lock, long readTs, Context.Builder next) {
    long now = connection.pd(PdClient::timestamp);
    switch (new TxnStatusResolver<>(this, readTs, now).resolve(lock)) {
      case TxnStatus.Decided decided -> {
        remove(lock, decided.commitTs());
        if (decided.isVisibleAt(readTs)) {
          next.addCommittedLocks(lock.getLockVersion());
        } else {
          next.addResolvedLocks(lock.getLockVersion());
        }
      }
      case TxnStatus.Bypassable _ -> next.addResolvedLocks(lock.getLockVersion());
      case TxnStatus.Alive _ -> {}
    }
  }

  private void remove(LockInfo lock, long commitTs) {
    var request =
        ResolveLockRequest.newBuilder()
            .setStartVersion(lock.getLockVersion())
            .setCommitVersion(commitTs)
            .addKeys(lock.getKey());
    var response =
        send(
            lock.getKey(),
            TikvGrpc.getKvResolveLockMethod(),
            context -> request.setContext(context).build());
    if (response.hasError()) {
      throw refusal(lock, response.getError());
    }
  }

  @Override
  public CheckTxnStatusResponse checkPrimary(CheckTxnStatusRequest.Builder request) {
    return send(
        request.getPrimaryKey(),
        TikvGrpc.getKvCheckTxnStatusMethod(),
        context -> request.setContext(context).setVerifyIsPrimary(true).build());
  }

  @Override
  public void checkSecondaries(
      List<ByteString> keys, TxnStatusResolver.SecondaryCheck<BrException> check) {
    for (var key : keys) {
      var request = check.request(List.of(key));
      check.add(
          List.of(key),
          send(
              key,
              TikvGrpc.getKvCheckSecondaryLocksMethod(),
              context -> request.setContext(context).build()));
    }
  }

  @Override
  public BrException refusal(LockInfo lock, KeyError error) {
    return new BrException("cannot resolve the lock " + lock + ": " + error);
  }

  private <Q, R extends Message> R send(
      ByteString key, MethodDescriptor<Q, R> method, Function<Context.Builder, Q> request) {
    return connection.retrying(() -> {
      var region = connection.region(Bounds.encode(key));
      var sent = request.apply(connection.clientContext(region, key));
      var response = connection.call(region.getLeader().getStoreId(), method, sent);
      if (response.hasField(response.getDescriptorForType().findFieldByName("region_error"))) {
        throw new RetryException("resolve a lock", response);
      }
      return response;
    });
  }
}
