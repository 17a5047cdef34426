package dev.cairn.pd.grpc;

import dev.cairn.pd.driver.Driver;
import dev.cairn.pd.member.Membership;
import kvproto.metapb.Cluster;
import kvproto.pdpb.GetClusterConfigResponse;
import kvproto.pdpb.PutClusterConfigRequest;
import kvproto.pdpb.PutClusterConfigResponse;

/// Handles `GetClusterConfig` and `PutClusterConfig`.
final class MemberCalls {
  private final Calls calls;
  private final Driver driver;
  private final Membership membership;

  MemberCalls(Calls calls, Driver driver, Membership membership) {
    this.calls = calls;
    this.driver = driver;
    this.membership = membership;
  }

  GetClusterConfigResponse config() {
    return GetClusterConfigResponse.newBuilder()
        .setHeader(calls.okOnceBootstrapped())
        .setCluster(
            Cluster.newBuilder()
                .setId(membership.clusterId())
                .setMaxPeerCount(driver.maxReplicas()))
        .build();
  }

  PutClusterConfigResponse putConfig(PutClusterConfigRequest request) {
    var header = calls.okOnceBootstrapped();
    if (!header.hasError()) {
      driver.setMaxReplicas(request.getCluster().getMaxPeerCount());
    }
    return PutClusterConfigResponse.newBuilder().setHeader(header).build();
  }
}
