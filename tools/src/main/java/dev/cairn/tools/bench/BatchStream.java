package dev.cairn.tools.bench;

import dev.cairn.client.internal.RegionRoute;
import dev.cairn.client.internal.RouteCache;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kvproto.errorpb.Error;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.BatchCommandsResponse;
import kvproto.tikvpb.TikvGrpc;
import org.jspecify.annotations.Nullable;

/// One `BatchCommands` stream to one store. Thread-safe.
///
/// A request is sent immediately unless responses are being delivered; then the next requests of
/// their callers are collected into one batch.
final class BatchStream extends ClientCall.Listener<BatchCommandsResponse> {
  private static final int BATCH_MAX = 256;

  private record PendingRequest(RegionRoute route, BenchmarkTarget.Callback done) {}

  private final ClientCall<BatchCommandsRequest, BatchCommandsResponse> call;
  private final RouteCache regions;
  private final Map<Long, PendingRequest> pending = new HashMap<>();
  private BatchCommandsRequest.Builder next = BatchCommandsRequest.newBuilder();
  private long lastId;
  private boolean delivering;
  private @Nullable String streamError;

  private BatchStream(
      ClientCall<BatchCommandsRequest, BatchCommandsResponse> call, RouteCache regions) {
    this.call = call;
    this.regions = regions;
  }

  static BatchStream open(Channel channel, RouteCache regions) {
    var call = channel.newCall(TikvGrpc.getBatchCommandsMethod(), CallOptions.DEFAULT);
    var stream = new BatchStream(call, regions);
    call.start(stream, new Metadata());
    call.request(Integer.MAX_VALUE);
    return stream;
  }

  synchronized boolean isBroken() {
    return streamError != null;
  }

  void send(
      BatchCommandsRequest.Request request, RegionRoute route, BenchmarkTarget.Callback done) {
    String failed;
    synchronized (this) {
      failed = streamError;
      if (failed == null) {
        long id = ++lastId;
        pending.put(id, new PendingRequest(route, done));
        next.addRequests(request).addRequestIds(id);
        if (!delivering || next.getRequestsCount() >= BATCH_MAX) {
          flush();
        }
      }
    }
    if (failed != null) {
      done.onComplete(failed);
    }
  }

  /// Call with the lock held: a gRPC stream takes one message at a time.
  private void flush() {
    if (next.getRequestsCount() > 0) {
      call.sendMessage(next.build());
      next = BatchCommandsRequest.newBuilder();
    }
  }

  @Override
  public void onMessage(BatchCommandsResponse responses) {
    var callers = new ArrayList<PendingRequest>(responses.getRequestIdsCount());
    synchronized (this) {
      delivering = true;
      for (int i = 0; i < responses.getRequestIdsCount(); i++) {
        callers.add(pending.remove(responses.getRequestIds(i)));
      }
    }
    for (int i = 0; i < callers.size(); i++) {
      complete(callers.get(i), responses.getResponses(i));
    }
    synchronized (this) {
      delivering = false;
      flush();
    }
  }

  private void complete(@Nullable PendingRequest caller, BatchCommandsResponse.Response response) {
    if (caller == null) {
      return;
    }
    @Nullable Error regionError = null;
    String failure;
    switch (response.getCmdCase()) {
      case RAWPUT -> {
        var put = response.getRawPut();
        regionError = put.hasRegionError() ? put.getRegionError() : null;
        failure = put.getError();
      }
      case RAWGET -> {
        var get = response.getRawGet();
        regionError = get.hasRegionError() ? get.getRegionError() : null;
        failure = get.getNotFound() ? "key not found" : get.getError();
      }
      default -> failure = "unexpected response type: " + response.getCmdCase();
    }
    if (regionError != null) {
      RegionErrorHandler.updateCache(regions, caller.route, regionError);
    }
    caller.done.onComplete(RegionErrorHandler.errorName(regionError, failure));
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    List<PendingRequest> failed;
    var error = UnaryCallListener.STATUS_ERROR_PREFIX + status.getCode();
    synchronized (this) {
      streamError = error;
      failed = new ArrayList<>(pending.values());
      pending.clear();
    }
    for (var caller : failed) {
      regions.invalidate(caller.route, null);
      caller.done.onComplete(error);
    }
  }
}
