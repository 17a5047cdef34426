package dev.cairn.cli.ctl;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import kvproto.debugpb.CompactRequest;
import kvproto.debugpb.DebugGrpc;
import kvproto.debugpb.GetMetricsRequest;

/// Compacts one store through its Debug service, and measures its files.
///
/// @param timeout for measuring; a compaction has no time limit
record StoreCompactor(long id, Channel channel, Duration timeout) {
  /// The size of a column family's SST files around a compaction.
  record Sizes(long beforeBytes, long afterBytes) {}

  /// Blocks until the compaction is over. Throws [CairnException] if it fails.
  Sizes compact(CompactRequest request) {
    try {
      long before = fileBytes(request.getCf());
      var _ = DebugGrpc.newBlockingStub(channel).compact(request);
      return new Sizes(before, fileBytes(request.getCf()));
    } catch (StatusRuntimeException failure) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, describe(failure.getStatus()), failure);
    }
  }

  private String describe(Status status) {
    return "store %d at %s: %s: %s"
        .formatted(id, channel.authority(), status.getCode(), status.getDescription());
  }

  private long fileBytes(String family) {
    var metrics =
        DebugGrpc.newBlockingStub(channel)
            .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS)
            .getMetrics(GetMetricsRequest.getDefaultInstance());
    if (metrics.getStoreId() != id) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "store %d is not at %s; store %d is"
              .formatted(id, channel.authority(), metrics.getStoreId()));
    }
    String prefix = "sst_bytes." + family + " ";
    return metrics
        .getRocksdbKv()
        .lines()
        .filter(line -> line.startsWith(prefix))
        .mapToLong(line -> Long.parseLong(line.substring(prefix.length())))
        .findFirst()
        .orElseThrow(() ->
            new CairnException(
                ErrorCode.REQUEST_FAILED,
                "store " + id + " does not report the size of its files"));
  }
}
