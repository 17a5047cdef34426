package dev.cairn.server.region;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ResponseCallback;
import dev.cairn.store.message.SplitOutcome;
import java.util.List;
import java.util.TreeSet;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.SplitRegionRequest;
import kvproto.kvrpcpb.SplitRegionResponse;

/// Handles SplitRegion. Raw keys are converted to their stored form and transactional keys are
/// encoded. Keys may be unordered and repeated.
final class SplitRegion extends NamedHandler<SplitRegionRequest, SplitRegionResponse> {
  private final RegionSplitter splitter;
  private final RawFormat format;

  SplitRegion(RegionSplitter splitter, RawFormat format) {
    super("split_region", SplitRegionRequest::getContext);
    this.splitter = splitter;
    this.format = format;
  }

  @Override
  public void handle(SplitRegionRequest request, ResponseCallback<SplitRegionResponse> callback) {
    List<ByteString> requested =
        request.getSplitKeysList().isEmpty()
            ? List.of(request.getSplitKey())
            : request.getSplitKeysList();
    boolean unencoded = request.getIsRawKv() && format != RawFormat.V2;
    var keys = new TreeSet<Key>();
    for (var key : requested) {
      byte[] bytes = key.toByteArray();
      keys.add(Key.of(unencoded ? bytes : MemComparable.encode(bytes)));
    }
    splitter.split(
        regionContext(request.getContext()),
        List.copyOf(keys),
        outcome -> callback.send(toResponse(outcome)));
  }

  private static RegionContext regionContext(Context context) {
    var epoch = context.getRegionEpoch();
    return new RegionContext(
        context.getRegionId(),
        context.getPeer().getStoreId(),
        context.getPeer().getId(),
        new Epoch(epoch.getConfVer(), epoch.getVersion()),
        context.getTerm(),
        false);
  }

  private static SplitRegionResponse toResponse(SplitOutcome outcome) {
    var response = SplitRegionResponse.newBuilder();
    switch (outcome) {
      case SplitOutcome.Done(var regions) -> {
        regions.forEach(region -> response.addRegions(RegionCodec.toProto(region)));
        response.setLeft(response.getRegions(0));
        response.setRight(response.getRegions(regions.size() - 1));
      }
      case SplitOutcome.Refused(var error) ->
          response.setRegionError(ErrorMapper.regionError(error));
    }
    return response.build();
  }
}
