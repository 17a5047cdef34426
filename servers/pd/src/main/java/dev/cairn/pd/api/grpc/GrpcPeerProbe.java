package dev.cairn.pd.api.grpc;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.format.MemberFormat;
import dev.cairn.pd.metadata.member.Greeting;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.member.PeerAnswer;
import dev.cairn.pd.metadata.member.PeerProbe;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.placement.FormatFields;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.GetMembersResponse;
import kvproto.pdpb.PDGrpc;

/// Calls `GetMembers` on other PD processes; see [PeerMemberService]. Thread-safe.
///
/// @param channels used by nothing else, because a failed call closes its connection
record GrpcPeerProbe(ChannelPool channels) implements PeerProbe {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Duration IDENTIFY_TIMEOUT = Duration.ofSeconds(2);

  /// A JVM that has just started on a busy machine needs seconds for its first call, which must not
  /// be taken for an absent member. A dead host still fails sooner, at the connect timeout.
  private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(10);

  private static final GetMembersRequest ANONYMOUS = GetMembersRequest.getDefaultInstance();

  @Override
  public CompletableFuture<Optional<PeerAnswer>> greet(String address, Greeting caller) {
    var request = GreetingFields.toRequest(caller);
    var timeout = caller.active() ? TIMEOUT : STARTUP_TIMEOUT;
    return call(address, request.build(), timeout).thenApply(GrpcPeerProbe::answer);
  }

  @Override
  public CompletableFuture<Optional<PeerAnswer>> identify(String address) {
    return call(address, ANONYMOUS, IDENTIFY_TIMEOUT).thenApply(GrpcPeerProbe::answer);
  }

  @Override
  public CompletableFuture<List<String>> peerAddresses(String clientAddress) {
    return call(clientAddress, ANONYMOUS, TIMEOUT)
        .thenApply(GetMembersResponse::getCairnAddressesList);
  }

  /// The cluster id at a client address; 0 if there is no response.
  CompletableFuture<Long> clusterId(String clientAddress) {
    return call(clientAddress, ANONYMOUS, STARTUP_TIMEOUT)
        .thenApply(response -> response.getHeader().getClusterId());
  }

  /// The format levels of `member`; empty unless it responds at `address`.
  CompletableFuture<Optional<MemberFormat>> format(String address, long member) {
    return call(address, ANONYMOUS, TIMEOUT)
        .thenApply(response ->
            answer(response)
                .filter(answer -> answer.self().id() == member)
                .map(_ ->
                    FormatFields.member(
                        response.getCairnSupportedLevel(), response.getCairnMarkedLevel())));
  }

  /// Only a client port responds with a header.
  private static Optional<PeerAnswer> answer(GetMembersResponse response) {
    var greeting = GreetingFields.greeting(response);
    if (greeting == null || response.getMembersCount() == 0 || response.hasHeader()) {
      return Optional.empty();
    }
    var members = response.getMembersList().stream().map(Member::fromProto).toList();
    return Optional.of(
        new PeerAnswer(
            greeting,
            members.getFirst(),
            members.subList(1, members.size()),
            response.getCairnDuplicateAddress(),
            response.getCairnAcknowledgedIndex()));
  }

  /// Completes with an empty response on any failure.
  private CompletableFuture<GetMembersResponse> call(
      String address, GetMembersRequest request, Duration timeout) {
    var result = new CompletableFuture<GetMembersResponse>();
    try {
      PDGrpc.newStub(channels.channel(address))
          .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
          .getMembers(request, new ResponseObserver(channels, address, result));
    } catch (CairnException | IllegalArgumentException | IllegalStateException _) {
      // The address is malformed, or this member is stopping.
      result.complete(GetMembersResponse.getDefaultInstance());
    }
    return result;
  }

  private record ResponseObserver(
      ChannelPool channels, String address, CompletableFuture<GetMembersResponse> result)
      implements StreamObserver<GetMembersResponse> {
    @Override
    public void onNext(GetMembersResponse response) {
      result.complete(response);
    }

    @Override
    public void onError(Throwable thrown) {
      // gRPC would keep dialing, and fail the next calls during its backoff.
      if (Status.fromThrowable(thrown).getCause() != null) {
        channels.drop(address);
      }
      onCompleted();
    }

    @Override
    public void onCompleted() {
      result.complete(GetMembersResponse.getDefaultInstance());
    }
  }
}
