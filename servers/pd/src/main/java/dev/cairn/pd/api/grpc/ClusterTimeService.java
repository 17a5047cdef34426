package dev.cairn.pd.api.grpc;

import dev.cairn.pd.service.tso.ClockVotes;
import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;
import kvproto.cairnpb.ClusterTimeGrpc;
import kvproto.cairnpb.TimeHeartbeatRequest;
import kvproto.cairnpb.TimeHeartbeatResponse;

/// The `cairnpb.ClusterTime` service. Thread-safe.
public final class ClusterTimeService extends ClusterTimeGrpc.ClusterTimeImplBase {
  private final RpcDispatcher dispatcher;
  private final ClockVotes votes;

  /// `onFatal` receives failures that must stop PD.
  public ClusterTimeService(
      PdService.Components components, PdService.Threads threads, Consumer<Throwable> onFatal) {
    this.dispatcher =
        new RpcDispatcher(components.membership().clusterId(), () -> true, threads, onFatal);
    this.votes = new ClockVotes(components.clock(), components.oracle().clock());
  }

  @Override
  public void timeHeartbeat(
      TimeHeartbeatRequest request, StreamObserver<TimeHeartbeatResponse> out) {
    dispatcher.respond(
        request.getHeader(),
        out,
        () ->
            TimeHeartbeatResponse.newBuilder()
                .setHeader(dispatcher.okHeader())
                .setProvisional(votes.isProvisional())
                .setClusterUnixMs(
                    votes.vote(
                        request.getStoreId(),
                        request.getWallUnixMs(),
                        request.getContinuedUnixMs()))
                .build());
  }
}
