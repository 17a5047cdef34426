package dev.cairn.server.region;

import com.google.protobuf.Message;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.net.access.Permission;
import dev.cairn.server.error.Refusals;
import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.Rpc;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import kvproto.tikvpb.BatchCommandsRequest.Request;
import kvproto.tikvpb.BatchCommandsResponse.Response;

/// The rows of the RPC table for requests about Regions or the whole store. An instance holds what
/// the handlers of one store need.
///
/// @param safeTs supplies the store-wide safe ts for stale reads
public record RegionRpcs(
    RegionSplitter splitter,
    RangeDestroyer destroyer,
    RawFormat format,
    LongSupplier safeTs,
    HealthFeedbackSource feedback) {
  public static final List<Rpc<RegionRpcs, ?, ?>> ROWS =
      List.of(
          rpc("SplitRegion", store -> new SplitRegion(store.splitter, store.format))
              .requires(Permission.ADMIN)
              .withRefusalForm(Refusals::repeatInRegionError),
          rpc("UnsafeDestroyRange", store -> new UnsafeDestroyRange(store.destroyer, store.format))
              .requires(Permission.ADMIN),
          rpc("GetStoreSafeTS", store -> new GetStoreSafeTs(store.safeTs))
              .requires(Permission.CLIENT),
          rpc("GetHealthFeedback", store -> new GetHealthFeedback(store.feedback))
              .requires(Permission.CLIENT)
              .batched(Request::getGetHealthFeedback, Response.Builder::setGetHealthFeedback));

  private static <Q extends Message, R extends Message> Rpc.Builder<RegionRpcs, Q, R> rpc(
      String name, Function<RegionRpcs, RequestHandler<Q, R>> newHandler) {
    return Rpc.named(name, newHandler);
  }
}
