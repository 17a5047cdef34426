package dev.cairn.pd.feature.time;

import dev.cairn.pd.api.grpc.RpcDispatcher;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.extension.LeaderCore;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.tso.ClockVotes;
import io.grpc.stub.StreamObserver;
import kvproto.cairnpb.ClusterTimeGrpc;
import kvproto.cairnpb.GetClusterTimeRequest;
import kvproto.cairnpb.GetClusterTimeResponse;
import kvproto.cairnpb.TimeHeartbeatRequest;
import kvproto.cairnpb.TimeHeartbeatResponse;

/// The `cairnpb.ClusterTime` service. Thread-safe.
final class ClusterTimeService extends ClusterTimeGrpc.ClusterTimeImplBase {
  private final RpcDispatcher dispatcher;
  private final ClockVotes votes;
  private final PlacementDriver driver;

  ClusterTimeService(LeaderCore core) {
    this.dispatcher = core.dispatcher();
    this.votes = new ClockVotes(core.env().clock(), core.oracle().clock());
    this.driver = core.driver();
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
