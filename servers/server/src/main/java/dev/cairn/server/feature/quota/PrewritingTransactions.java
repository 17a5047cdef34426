package dev.cairn.server.feature.quota;

import java.util.LinkedHashMap;
import kvproto.kvrpcpb.PrewriteRequest;

/// The latest transactions of one tenant that may send several prewrites. Each prewrite waits for
/// the debt of the earlier ones, so a large transaction would time out halfway in every attempt,
/// after using the quota and blocking its keys. Not thread-safe.
final class PrewritingTransactions {
  /// Leaves time to finish within the Java client's default timeout of 20 s.
  private static final long THROTTLED_NANOS_MAX = 15_000_000_000L;

  private static final int TRANSACTIONS_MAX = 1_024;

  private record Progress(long firstRequestNanos, boolean isPartlyAdmitted) {}

  private final LinkedHashMap<Long, Progress> byStartTs = new LinkedHashMap<>(16, 0.75f, true);

  /// Whether an earlier prewrite of the transaction was admitted, and it has been throttled for as
  /// long as it may be.
  boolean isOverdue(PrewriteRequest request, long nowNanos) {
    var progress = byStartTs.get(request.getStartVersion());
    return progress != null
        && progress.isPartlyAdmitted
        && nowNanos - progress.firstRequestNanos >= THROTTLED_NANOS_MAX;
  }

  void record(PrewriteRequest request, boolean isAdmitted, long nowNanos) {
    if (request.getTryOnePc()) {
      return;
    }
    byStartTs.merge(
        request.getStartVersion(),
        new Progress(nowNanos, isAdmitted),
        (earlier, _) ->
            new Progress(earlier.firstRequestNanos, earlier.isPartlyAdmitted || isAdmitted));
    if (byStartTs.size() > TRANSACTIONS_MAX) {
      byStartTs.pollFirstEntry();
    }
  }
}
