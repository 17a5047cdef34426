package dev.cairn.net.placement;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import kvproto.cairnpb.ClusterTimeGrpc;
import kvproto.cairnpb.TimeHeartbeatRequest;
import kvproto.cairnpb.TimeHeartbeatResponse;

/// The call of `cairnpb.ClusterTime`.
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
}
