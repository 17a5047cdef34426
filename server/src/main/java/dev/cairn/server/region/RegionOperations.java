package dev.cairn.server.region;

import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.server.operation.Operation;
import java.util.function.LongSupplier;
import kvproto.kvrpcpb.GetHealthFeedbackRequest;
import kvproto.kvrpcpb.GetHealthFeedbackResponse;
import kvproto.kvrpcpb.SplitRegionRequest;
import kvproto.kvrpcpb.SplitRegionResponse;
import kvproto.kvrpcpb.StoreSafeTSRequest;
import kvproto.kvrpcpb.StoreSafeTSResponse;
import kvproto.kvrpcpb.UnsafeDestroyRangeRequest;
import kvproto.kvrpcpb.UnsafeDestroyRangeResponse;

/// The handlers of requests about Regions or the whole store.
public record RegionOperations(
    Operation<SplitRegionRequest, SplitRegionResponse> split,
    Operation<UnsafeDestroyRangeRequest, UnsafeDestroyRangeResponse> destroyRange,
    Operation<StoreSafeTSRequest, StoreSafeTSResponse> safeTimestamp,
    Operation<GetHealthFeedbackRequest, GetHealthFeedbackResponse> health) {

  /// Creates the handlers. `safe` supplies the store-wide safe ts for stale reads.
  public static RegionOperations over(
      Splitting splitting,
      RangeDestroyer destroyer,
      RawFormat format,
      LongSupplier safe,
      HealthFeedbackSource feedback) {
    return new RegionOperations(
        new SplitRegion(splitting, format),
        new UnsafeDestroyRange(destroyer, format),
        new GetStoreSafeTs(safe),
        new GetHealthFeedback(feedback));
  }
}
