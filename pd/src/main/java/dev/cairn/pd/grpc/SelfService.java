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
/// [PeerLinks#ask].
final class SelfService extends PDGrpc.PDImplBase {
  private final Member self;
  private final Membership membership;
  private final Supplier<MemberFormat> format;

  SelfService(Member self, Membership membership, Supplier<MemberFormat> format) {
    this.self = self;
    this.membership = membership;
    this.format = format;
  }

  @Override
  public void getMembers(GetMembersRequest request, StreamObserver<GetMembersResponse> out) {
    var answer = GetMembersResponse.newBuilder().addMembers(PdpbCodec.toProto(self, ""));
    for (var other : membership.everybody()) {
      if (other.id() != self.id()) {
        answer.addMembers(PdpbCodec.toProto(other, ""));
      }
    }
    out.onNext(answer.setUnknownFields(FormatFields.of(format.get())).build());
    out.onCompleted();
  }
}
