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

/// All requests about Regions, or across them, that a store serves.
public record RegionOperations(
    Operation<SplitRegionRequest, SplitRegionResponse> split,
    Operation<UnsafeDestroyRangeRequest, UnsafeDestroyRangeResponse> destroyRange,
    Operation<StoreSafeTSRequest, StoreSafeTSResponse> safeTimestamp,
    Operation<GetHealthFeedbackRequest, GetHealthFeedbackResponse> health) {

  /// All of them, of a store whose raw pairs are kept in that format; `safe` is up to which
  /// timestamp all Regions here can be read without asking anybody.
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
