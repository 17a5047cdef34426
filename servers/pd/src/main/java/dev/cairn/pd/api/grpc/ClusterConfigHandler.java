package dev.cairn.pd.api.grpc;

import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import kvproto.metapb.Cluster;
import kvproto.pdpb.GetClusterConfigResponse;
import kvproto.pdpb.PutClusterConfigRequest;
import kvproto.pdpb.PutClusterConfigResponse;

/// Handles `GetClusterConfig` and `PutClusterConfig`.
record ClusterConfigHandler(
    RpcDispatcher dispatcher, PlacementDriver driver, Membership membership) {
  GetClusterConfigResponse getConfig() {
    return GetClusterConfigResponse.newBuilder()
        .setHeader(dispatcher.bootstrapCheckedHeader())
        .setCluster(
            Cluster.newBuilder()
                .setId(membership.clusterId())
                .setMaxPeerCount(driver.maxReplicas()))
        .build();
  }

  PutClusterConfigResponse putConfig(PutClusterConfigRequest request) {
    var header = dispatcher.bootstrapCheckedHeader();
    if (!header.hasError()) {
      driver.setMaxReplicas(request.getCluster().getMaxPeerCount());
    }
    return PutClusterConfigResponse.newBuilder().setHeader(header).build();
  }
}
