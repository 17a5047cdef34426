package dev.cairn.server.region;

import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.server.handler.RequestHandler;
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
public record RegionHandlers(
    RequestHandler<SplitRegionRequest, SplitRegionResponse> split,
    RequestHandler<UnsafeDestroyRangeRequest, UnsafeDestroyRangeResponse> destroyRange,
    RequestHandler<StoreSafeTSRequest, StoreSafeTSResponse> safeTimestamp,
    RequestHandler<GetHealthFeedbackRequest, GetHealthFeedbackResponse> health) {

  /// Creates the handlers. `safeTs` supplies the store-wide safe ts for stale reads.
  public static RegionHandlers create(
      RegionSplitter splitter,
      RangeDestroyer destroyer,
      RawFormat format,
      LongSupplier safeTs,
      HealthFeedbackSource feedback) {
    return new RegionHandlers(
        new SplitRegion(splitter, format),
        new UnsafeDestroyRange(destroyer, format),
        new GetStoreSafeTs(safeTs),
        new GetHealthFeedback(feedback));
  }
}
