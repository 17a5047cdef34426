package dev.cairn.pd.api.grpc;

import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.tso.ClockVotes;
import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;
import kvproto.cairnpb.ClusterTimeGrpc;
import kvproto.cairnpb.GetClusterTimeRequest;
import kvproto.cairnpb.GetClusterTimeResponse;
import kvproto.cairnpb.TimeHeartbeatRequest;
import kvproto.cairnpb.TimeHeartbeatResponse;

/// The `cairnpb.ClusterTime` service. Thread-safe.
public final class ClusterTimeService extends ClusterTimeGrpc.ClusterTimeImplBase {
  private final RpcDispatcher dispatcher;
  private final ClockVotes votes;
  private final PlacementDriver driver;

  /// `onFatal` receives failures that must stop PD.
  public ClusterTimeService(
      PdService.Components components, PdService.Threads threads, Consumer<Throwable> onFatal) {
    this.dispatcher =
        new RpcDispatcher(components.membership().clusterId(), () -> true, threads, onFatal);
    this.votes = new ClockVotes(components.clock(), components.oracle().clock());
    this.driver = components.driver();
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

  @Override
  public void getClusterTime(
      GetClusterTimeRequest request, StreamObserver<GetClusterTimeResponse> out) {
    dispatcher.respond(
        request.getHeader(),
        out,
        () ->
            GetClusterTimeResponse.newBuilder()
                .setHeader(dispatcher.okHeader())
                .setProvisional(votes.isProvisional() && !haveAllStoresVoted())
                .setClusterUnixMs(votes.clusterMillis())
                .build());
  }

  private boolean haveAllStoresVoted() {
    return driver.stores().stream()
        .allMatch(store ->
            store.condition() == StoreInfo.Condition.TOMBSTONE || votes.hasVoted(store.id()));
  }
}
