package dev.cairn.pd.api.grpc;

import dev.cairn.base.format.MemberFormat;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.metadata.member.PeerLocator;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.GetMembersResponse;
import kvproto.pdpb.PDGrpc;

/// Serves `GetMembers` on the peer port: this member first, then the others it knows, with its
/// greeting and its format levels.
final class PeerMemberService extends PDGrpc.PDImplBase {
  private final Supplier<Member> self;
  private final Membership membership;
  private final PeerLocator locator;
  private final String scheme;
  private final Supplier<MemberFormat> format;

  PeerMemberService(
      Supplier<Member> self,
      Membership membership,
      PeerLocator locator,
      String scheme,
      Supplier<MemberFormat> format) {
    this.self = self;
    this.membership = membership;
    this.locator = locator;
    this.scheme = scheme;
    this.format = format;
  }

  @Override
  public void getMembers(GetMembersRequest request, StreamObserver<GetMembersResponse> out) {
    var caller = GreetingFields.greeting(request);
    long acknowledged =
        caller == null ? 0 : membership.acknowledgedIndex(caller.group(), caller.member());
    // The calls that the greeting causes must outlive this one.
    Context.ROOT.run(() -> {
      var duplicate =
          caller == null ? CompletableFuture.completedFuture("") : locator.onGreeting(caller);
      var _ =
          duplicate.thenAccept(address -> {
            out.onNext(response(address, acknowledged));
            out.onCompleted();
          });
    });
  }

  private GetMembersResponse response(String duplicateAddress, long acknowledgedIndex) {
    var own = self.get();
    var response =
        GreetingFields.toResponse(locator.greeting()).addMembers(PdpbCodec.toProto(own, ""));
    for (var other : membership.allMembers()) {
      var address = locator.address(other.id());
      if (other.id() != own.id()) {
        var urls = address == null ? List.<String>of() : List.of(scheme + "://" + address);
        response.addMembers(PdpbCodec.toProto(other.withPeerUrls(urls), ""));
      }
    }
    var levels = format.get();
    return response
        .setCairnSupportedLevel(levels.supported().number())
        .setCairnMarkedLevel(levels.marked().number())
        .setCairnDuplicateAddress(duplicateAddress)
        .setCairnAcknowledgedIndex(acknowledgedIndex)
        .build();
  }
}
