package dev.cairn.rpc.placement;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import kvproto.cairnpb.ClusterTimeGrpc;
import kvproto.cairnpb.GetClusterTimeRequest;
import kvproto.cairnpb.GetClusterTimeResponse;
import kvproto.cairnpb.TimeHeartbeatRequest;
import kvproto.cairnpb.TimeHeartbeatResponse;

/// The calls of `cairnpb.ClusterTime`.
public record ClusterTimeClient(PdClient pd) {
  /// `request` is asked at each attempt, so that a retry does not report an old time.
  public CompletableFuture<TimeHeartbeatResponse> heartbeat(
      Supplier<TimeHeartbeatRequest.Builder> request) {
    return pd.call(
        new PdCall<>(
            ClusterTimeGrpc.getTimeHeartbeatMethod(),
            header -> request.get().setHeader(header).build(),
            TimeHeartbeatResponse::getHeader));
  }

  /// Reads the cluster's time without reporting a clock.
  public CompletableFuture<GetClusterTimeResponse> get(PdRetries retries) {
    return pd.call(
        new PdCall<>(
            ClusterTimeGrpc.getGetClusterTimeMethod(),
            header -> GetClusterTimeRequest.newBuilder().setHeader(header).build(),
            GetClusterTimeResponse::getHeader),
        retries);
  }
}
