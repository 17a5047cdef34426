package dev.cairn.server.grpc;

import io.grpc.Status;
import java.util.LinkedHashMap;
import java.util.OptionalLong;
import java.util.SequencedMap;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.CommitResponse;
import kvproto.kvrpcpb.CommitRole;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import org.jspecify.annotations.Nullable;

/// Turns the undetermined result of a request that can commit a transaction into an RPC failure.
///
/// TiKV's clients take a Region error for a request without effect. Only recent client-go knows
/// UndeterminedResult, and it still sends rollbacks after it. An RPC failure is ambiguous to all.
///
/// Thread-safe.
public final class UndeterminedCommits {
  private static final int REMEMBERED_MAX = 16_384;

  /// The latest failures, by start_ts.
  private final SequencedMap<Long, Status> failures = new LinkedHashMap<>();

  private record RegionFailure(long startTs, Error error) {}

  UndeterminedCommits() {}

  /// The status to fail the RPC with, or null if `response` is to be sent.
  public static <Q, R> @Nullable Status failure(Q request, R response) {
    var regionFailure = regionFailure(request, response);
    return regionFailure != null && regionFailure.error().hasUndeterminedResult()
        ? status(regionFailure)
        : null;
  }

  /// Like [#failure], and repeats it for retries while no leader is known: client-rust and
  /// client-java, which use unary calls, report only the error of their last attempt.
  <Q, R> @Nullable Status unaryFailure(Q request, R response) {
    var regionFailure = regionFailure(request, response);
    return regionFailure == null ? null : track(regionFailure);
  }

  private synchronized @Nullable Status track(RegionFailure regionFailure) {
    var error = regionFailure.error();
    if (!error.hasUndeterminedResult()) {
      boolean isLeaderless =
          error.hasStaleCommand() || (error.hasNotLeader() && !error.getNotLeader().hasLeader());
      return isLeaderless ? failures.get(regionFailure.startTs()) : null;
    }
    var status = status(regionFailure);
    remember(regionFailure.startTs(), status);
    return status;
  }

  /// A unary call was failed with `status` while its request may still take effect.
  <Q> void onAbort(Q request, Status status) {
    committingTransaction(request).ifPresent(startTs -> remember(startTs, status));
  }

  private synchronized void remember(long startTs, Status status) {
    failures.putLast(startTs, status);
    if (failures.size() > REMEMBERED_MAX) {
      failures.pollFirstEntry();
    }
  }

  private static Status status(RegionFailure regionFailure) {
    return Status.UNAVAILABLE.withDescription(
        "the result of transaction %s is undetermined, it may still commit: %s"
            .formatted(
                Long.toUnsignedString(regionFailure.startTs()),
                regionFailure.error().getUndeterminedResult().getMessage()));
  }

  private static <Q, R> @Nullable RegionFailure regionFailure(Q request, R response) {
    Error error;
    if (response instanceof CommitResponse result && result.hasRegionError()) {
      error = result.getRegionError();
    } else if (response instanceof PrewriteResponse result && result.hasRegionError()) {
      error = result.getRegionError();
    } else {
      return null;
    }
    var startTs = committingTransaction(request);
    return startTs.isPresent() ? new RegionFailure(startTs.getAsLong(), error) : null;
  }

  /// The start_ts of the transaction that the request can commit.
  private static <Q> OptionalLong committingTransaction(Q request) {
    if (request instanceof CommitRequest commit && commit.getCommitRole() != CommitRole.Secondary) {
      return OptionalLong.of(commit.getStartVersion());
    }
    if (request instanceof PrewriteRequest prewrite
        && (prewrite.getTryOnePc() || prewrite.getUseAsyncCommit())) {
      return OptionalLong.of(prewrite.getStartVersion());
    }
    return OptionalLong.empty();
  }
}
