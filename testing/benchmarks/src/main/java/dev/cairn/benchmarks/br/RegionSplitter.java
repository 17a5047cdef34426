package dev.cairn.benchmarks.br;

import com.google.protobuf.ByteString;
import dev.cairn.rpc.placement.PdCall;
import dev.cairn.rpc.placement.PdRefusedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import kvproto.kvrpcpb.SplitRegionRequest;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.GetOperatorRequest;
import kvproto.pdpb.GetOperatorResponse;
import kvproto.pdpb.OperatorStatus;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.Region;
import kvproto.pdpb.ScatterRegionRequest;
import kvproto.pdpb.ScatterRegionResponse;
import kvproto.tikvpb.TikvGrpc;

/// Splits Regions before a restore, and has PD scatter the new ones.
record RegionSplitter(BrConnection connection, RestoreMode mode) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /// `keys` are sorted client keys.
  void splitAndScatter(List<ByteString> keys) {
    if (keys.isEmpty()) {
      return;
    }
    var created = new ArrayList<Long>();
    var start = mode.stored(keys.getFirst());
    var end = mode.stored(keys.getLast()).concat(ByteString.fromHex("00"));
    connection.runRetrying(
        () -> connection.regions(start, end).forEach(region -> split(region, keys, created)));
    for (long id : created) {
      await("the split", () -> connection.pd(pd -> pd.region(id)).isPresent());
    }
    if (!created.isEmpty()) {
      scatter(created);
    }
    for (long id : created) {
      await("the scattering", () -> !isScattering(id));
    }
  }

  private void split(Region region, List<ByteString> keys, List<Long> created) {
    var meta = region.getRegion();
    var inside =
        keys.stream()
            .filter(key -> Bounds.ORDER.compare(mode.stored(key), meta.getStartKey()) > 0)
            .filter(key -> Bounds.isBefore(mode.stored(key), meta.getEndKey()))
            .toList();
    if (inside.isEmpty()) {
      return;
    }
    var request =
        SplitRegionRequest.newBuilder()
            .setContext(BrConnection.context(region))
            .addAllSplitKeys(inside)
            .setIsRawKv(mode instanceof RestoreMode.Raw)
            .build();
    var response =
        connection.call(region.getLeader().getStoreId(), TikvGrpc.getSplitRegionMethod(), request);
    if (response.hasRegionError()) {
      throw new RetryException("split", response.getRegionError());
    }
    response.getRegionsList().stream()
        .map(kvproto.metapb.Region::getId)
        .filter(id -> id != meta.getId())
        .forEach(created::add);
  }

  private void scatter(List<Long> ids) {
    var request = ScatterRegionRequest.newBuilder().addAllRegionsId(ids).setSkipStoreLimit(true);
    connection.pd(pd ->
        pd.call(
            new PdCall<>(
                PDGrpc.getScatterRegionMethod(),
                header -> request.setHeader(header).build(),
                ScatterRegionResponse::getHeader)));
  }

  private boolean isScattering(long id) {
    var request = GetOperatorRequest.newBuilder().setRegionId(id);
    var call =
        new PdCall<>(
            PDGrpc.getGetOperatorMethod(),
            header -> request.setHeader(header).build(),
            GetOperatorResponse::getHeader);
    try {
      var operator = connection.pd(pd -> pd.call(call));
      return operator.getDesc().toStringUtf8().equals("scatter-region")
          && operator.getStatus() == OperatorStatus.RUNNING;
    } catch (PdRefusedException refused) {
      // This also means that the Region has no operator.
      if (refused.type() == ErrorType.REGION_NOT_FOUND) {
        return false;
      }
      throw refused;
    }
  }

  private void await(String what, BooleanSupplier isDone) {
    long deadline = System.nanoTime() + connection.timeout().toNanos();
    while (!isDone.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        throw new BrException("PD has not reported the end of " + what);
      }
      BrConnection.pause(POLL_INTERVAL);
    }
  }
}
