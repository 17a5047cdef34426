package dev.cairn.pd.grpc;

import dev.cairn.base.format.MemberFormat;
import dev.cairn.net.placement.FormatFields;
import dev.cairn.pd.member.Member;
import dev.cairn.pd.member.Membership;
import io.grpc.stub.StreamObserver;
import java.util.function.Supplier;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.GetMembersResponse;
import kvproto.pdpb.PDGrpc;

/// Serves `GetMembers` on the peer port: this member first, then the others it knows. See
/// [PeerConnections#fetchMembers].
final class PeerMemberService extends PDGrpc.PDImplBase {
  private final Member self;
  private final Membership membership;
  private final Supplier<MemberFormat> format;

  PeerMemberService(Member self, Membership membership, Supplier<MemberFormat> format) {
    this.self = self;
    this.membership = membership;
    this.format = format;
  }

  @Override
  public void getMembers(GetMembersRequest request, StreamObserver<GetMembersResponse> out) {
    var response = GetMembersResponse.newBuilder().addMembers(PdpbCodec.toProto(self, ""));
    for (var other : membership.allMembers()) {
      if (other.id() != self.id()) {
        response.addMembers(PdpbCodec.toProto(other, ""));
      }
    }
    out.onNext(response.setUnknownFields(FormatFields.of(format.get())).build());
    out.onCompleted();
  }
}
