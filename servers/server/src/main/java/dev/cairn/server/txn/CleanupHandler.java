package dev.cairn.server.txn;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.rpc.txn.RequestSources;
import dev.cairn.rpc.txn.TxnStatus;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.ForwardingHandler;
import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.ResponseCallback;
import kvproto.kvrpcpb.CleanupRequest;
import kvproto.kvrpcpb.CleanupResponse;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;

/// Gives PD's time to a Cleanup without `current_ts`. client-rust sends that when any one lock has
/// outlived its own TTL, although heartbeats may keep the transaction alive. Also answers the query
/// of a caller that may not write; see [StatusQueries].
record CleanupHandler(
    RequestHandler<CleanupRequest, CleanupResponse> delegate, TxnWriteAdmission write)
    implements ForwardingHandler<CleanupRequest, CleanupResponse> {
  /// For client-rust a lock expires this much earlier than for a store.
  private static final long ROUNDING = Timestamps.ofMillis(1);

  @Override
  public void handle(CleanupRequest request, ResponseCallback<CleanupResponse> callback) {
    if (request.getContext().getRequestSource().equals(RequestSources.QUERY)) {
      query(request, callback);
    } else if (request.getCurrentTs() != 0) {
      delegate.handle(request, callback);
    } else {
      handleAtPdTime(request, callback);
    }
  }

  private void query(CleanupRequest request, ResponseCallback<CleanupResponse> callback) {
    var lock =
        LockInfo.newBuilder()
            .setKey(request.getKey())
            .setPrimaryLock(request.getKey())
            .setLockVersion(request.getStartVersion())
            .build();
    var _ =
        write
            .decider()
            .query(lock)
            .whenComplete((status, failure) -> {
              var response = CleanupResponse.newBuilder();
              if (failure != null) {
                callback.send(refusal(TxnDecider.retryLater(request.getContext(), lock, failure)));
              } else if (status instanceof TxnStatus.Decided(long commitTs)) {
                callback.send(response.setCommitVersion(commitTs).build());
              } else {
                callback.send(response.setError(KeyError.newBuilder().setLocked(lock)).build());
              }
            });
  }

  private void handleAtPdTime(CleanupRequest request, ResponseCallback<CleanupResponse> callback) {
    var _ =
        write
            .guard()
            .tso()
            .get()
            .whenComplete((now, failure) -> {
              if (failure != null) {
                callback.send(
                    refusal(
                        new RegionError.ReadIndexNotReady(
                            request.getContext().getRegionId(),
                            "PD is unavailable to tell whether the lock has expired")));
                return;
              }
              var timed = request.toBuilder().setCurrentTs(now + ROUNDING).build();
              if (!write.pool().tryExecute(() -> delegate.handle(timed, callback))) {
                callback.send(refusal(write.quota().busyError()));
              }
            });
  }

  private static CleanupResponse refusal(RegionError error) {
    return CleanupResponse.newBuilder().setRegionError(ErrorMapper.regionError(error)).build();
  }
}
