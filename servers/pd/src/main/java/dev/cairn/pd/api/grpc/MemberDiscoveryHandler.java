package dev.cairn.pd.api.grpc;

import dev.cairn.pd.metadata.member.Membership;
import io.grpc.Status;
import kvproto.pdpb.GetClusterInfoResponse;
import kvproto.pdpb.GetMembersResponse;
import kvproto.pdpb.ResponseHeader;
import kvproto.pdpb.ServiceMode;

/// Handles the discovery RPCs, which every member serves and clients call before they know the
/// cluster id.
///
/// @param version PD's version, `x.y.z`
record MemberDiscoveryHandler(Membership membership, String version) {
  /// Throws UNAVAILABLE until the cluster has an id, as clients would cache the 0.
  private ResponseHeader header() {
    long cluster = membership.clusterId();
    if (cluster == 0) {
      throw Status.UNAVAILABLE
          .withDescription("server not started: the PD cluster has not elected a leader yet")
          .asRuntimeException();
    }
    return ResponseHeader.newBuilder().setClusterId(cluster).build();
  }

  GetMembersResponse getMembers() {
    var out = GetMembersResponse.newBuilder().setHeader(header());
    for (var member : membership.voters()) {
      if (!member.clientUrls().isEmpty()) {
        out.addMembers(PdpbCodec.toProto(member, version));
      }
    }
    var leader = membership.leader();
    if (leader != null) {
      var proto = PdpbCodec.toProto(leader, version);
      out.setLeader(proto).setEtcdLeader(proto);
    }
    return out.addAllCairnAddresses(membership.peerAddresses()).setCairnHasFences(true).build();
  }

  GetClusterInfoResponse getClusterInfo() {
    return GetClusterInfoResponse.newBuilder()
        .setHeader(header())
        .addServiceModes(ServiceMode.PD_SVC_MODE)
        .build();
  }
}
