package dev.cairn.server.txn;

import dev.cairn.base.env.Loops;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.TimeDetails;
import dev.cairn.mvcc.command.KeyErrors;
import dev.cairn.mvcc.concurrency.BoundedTso;
import dev.cairn.mvcc.concurrency.MaxTsLimit;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.error.ErrorMapper;
import java.util.function.Consumer;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KeyError;

/// Refuses requests whose timestamp is ahead of PD before they can raise max_ts.
///
/// If PD does not respond, a plausible timestamp is served, and commits use 2PC until PD confirms
/// it.
///
/// @param tso refreshes `limit`
/// @param quota bounds the requests that wait for PD
/// @param pool continues them
public record MaxTsGuard(
    MaxTsLimit limit,
    BoundedTso tso,
    ConcurrencyManager concurrencyManager,
    MemoryQuota quota,
    Loops.Pool pool) {
  /// A request to check.
  ///
  /// @param bytes its size
  /// @param onKeyError sends a final error
  /// @param onRegionError sends a retryable one
  public record Request(
      Context context,
      long timestamp,
      long bytes,
      Consumer<KeyError> onKeyError,
      Consumer<Error> onRegionError) {
    private void refuse(RegionError error) {
      onRegionError.accept(ErrorMapper.regionError(error));
    }
  }

  /// Runs `work`, usually at once, or sends an error.
  public void run(Request request, Runnable work) {
    if (limit.allows(request.timestamp())) {
      work.run();
    } else if (quota.tryAcquireWrite(request.bytes())) {
      var stages = TimeDetails.current();
      askPd(request, stages == null ? work : () -> stages.during(work));
    } else {
      request.refuse(quota.busyError());
    }
  }

  private void askPd(Request request, Runnable work) {
    var _ =
        tso.get()
            .whenComplete((now, failure) -> {
              quota.releaseWrite(request.bytes());
              if (failure != null && !admitWithoutPd(request)) {
                request.refuse(
                    new RegionError.ReadIndexNotReady(
                        request.context().getRegionId(),
                        "PD is unavailable to validate the timestamp"));
              } else if (failure == null && !limit.allows(request.timestamp())) {
                request.onKeyError().accept(aheadOfPd(request.timestamp(), now));
              } else if (!pool.tryExecute(work)) {
                request.refuse(quota.busyError());
              }
            });
  }

  /// A replica read raises max_ts on the leader's store, which would take it as confirmed.
  private boolean admitWithoutPd(Request request) {
    if (request.context().getReplicaRead() || !limit.allowsWithoutPd(request.timestamp())) {
      return false;
    }
    concurrencyManager.markUnconfirmed(request.timestamp());
    return true;
  }

  private static KeyError aheadOfPd(long timestamp, long now) {
    return KeyErrors.abort(
        "timestamp %s is %d ms ahead of PD, which is at %s; use timestamps from PD"
            .formatted(
                Long.toUnsignedString(timestamp),
                Timestamps.physicalMillis(timestamp) - Timestamps.physicalMillis(now),
                Long.toUnsignedString(now)));
  }
}
