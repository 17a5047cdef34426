package dev.cairn.pd.grpc;

import dev.cairn.base.env.Env;
import dev.cairn.base.format.MemberFormat;
import dev.cairn.multiraft.transport.ByteRateLimiter;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.OutgoingSnapshot;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.multiraft.transport.TransportListener;
import dev.cairn.multiraft.transport.grpc.GrpcTransport;
import dev.cairn.multiraft.transport.grpc.RaftReceiver;
import dev.cairn.multiraft.transport.grpc.Recipient;
import dev.cairn.multiraft.transport.grpc.SnapshotLimits;
import dev.cairn.net.channel.ChannelPool;
import dev.cairn.net.channel.EventLoops;
import dev.cairn.net.placement.FormatFields;
import dev.cairn.pd.member.Member;
import dev.cairn.pd.member.Membership;
import dev.cairn.pd.tls.PdTls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.GetMembersResponse;
import kvproto.pdpb.PDGrpc;
import org.jspecify.annotations.Nullable;

/// This member's connections to the other PD members, and its peer port. A standalone PD has
/// neither.
public final class PeerConnections implements AutoCloseable {
  private static final int SNAPSHOTS_MAX = 4;
  private static final int EVENT_LOOPS = 1;
  private static final long TIMEOUT_SECONDS = 3;

  private final Env env;
  private final Membership membership;
  private final PdTls tls;
  private final @Nullable URI listen;
  private final Path incoming;
  private final @Nullable ChannelPool channels;
  private final @Nullable GrpcTransport transport;
  private final Deque<Runnable> closeActions = new ArrayDeque<>();

  private PeerConnections(
      Env env, Membership membership, PdTls tls, @Nullable URI listen, Path incoming) {
    this.env = env;
    this.tls = tls;
    this.membership = membership;
    this.listen = listen;
    this.incoming = incoming;
    if (listen == null) {
      this.channels = null;
      this.transport = null;
    } else {
      var eventLoops = EventLoops.open("pd-peers", EVENT_LOOPS);
      closeActions.push(eventLoops::close);
      var config = ChannelPool.Config.DEFAULT.with(tls.tls());
      this.channels = new ChannelPool(eventLoops, env.loops(), config);
      closeActions.push(channels::close);
      this.transport =
          new GrpcTransport(
              membership::clusterId,
              new MemberAddressResolver(this, membership),
              channels,
              new ByteRateLimiter(0),
              env);
      closeActions.push(transport::close);
    }
  }

  /// Creates the connections; [#serve] opens the port.
  ///
  /// @param tls owned by the caller
  /// @param listen the peer listen URL, or null for a standalone PD
  /// @param incoming the directory for received snapshots
  public static PeerConnections open(
      Env env, Membership membership, PdTls tls, @Nullable URI listen, Path incoming) {
    return new PeerConnections(env, membership, tls, listen, incoming);
  }

  static String address(Member member) {
    return URI.create(member.peerUrls().getFirst()).getAuthority();
  }

  /// Fetches the members known to `member`, itself first. `onResponse` is called once and must not
  /// block; it gets an empty list if there is no response.
  void fetchMembers(Member member, Consumer<List<Member>> onResponse) {
    getMembers(
        member,
        response ->
            onResponse.accept(
                response.getMembersList().stream().map(PdpbCodec::fromProto).toList()));
  }

  /// Fetches the member's format levels. `callback` is called once and must not block; it gets null
  /// if there is no response.
  void fetchFormat(Member member, Consumer<@Nullable MemberFormat> callback) {
    getMembers(
        member,
        response -> {
          boolean responded =
              response.getMembersCount() > 0 && response.getMembers(0).getMemberId() == member.id();
          callback.accept(responded ? FormatFields.member(response) : null);
        });
  }

  private void getMembers(Member member, Consumer<GetMembersResponse> onResponse) {
    if (channels == null || member.peerUrls().isEmpty()) {
      onResponse.accept(GetMembersResponse.getDefaultInstance());
      return;
    }
    PDGrpc.newStub(channels.channel(address(member)))
        .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .getMembers(GetMembersRequest.getDefaultInstance(), new MembersObserver(onResponse));
  }

  private static final class MembersObserver implements StreamObserver<GetMembersResponse> {
    private final Consumer<GetMembersResponse> onResponse;
    private GetMembersResponse received = GetMembersResponse.getDefaultInstance();

    MembersObserver(Consumer<GetMembersResponse> onResponse) {
      this.onResponse = onResponse;
    }

    @Override
    public void onNext(GetMembersResponse response) {
      received = response;
    }

    @Override
    public void onError(Throwable thrown) {
      onResponse.accept(GetMembersResponse.getDefaultInstance());
    }

    @Override
    public void onCompleted() {
      onResponse.accept(received);
    }
  }

  /// The transport for Raft messages to the other members.
  public Transport transport() {
    return transport == null ? new NoopTransport() : transport;
  }

  /// Opens the peer port and delivers received messages to `inbound`.
  ///
  /// @param self this member, with its client URLs
  /// @param format called when another member asks for its format levels; must not block
  public void serve(
      TransportListener inbound,
      Member self,
      Supplier<MemberFormat> format,
      Consumer<Throwable> onFatal)
      throws IOException {
    if (listen == null || transport == null) {
      return;
    }
    transport.attach(inbound);
    var limits = new SnapshotLimits(new ByteRateLimiter(0), SNAPSHOTS_MAX);
    var receiver =
        new RaftReceiver(
            new Recipient(membership::clusterId, self.id()),
            inbound,
            limits,
            env,
            incoming,
            onFatal);
    closeActions.push(receiver::close);
    var portConfig =
        new ReconfigurableServer.Config(
            "--peer-urls",
            listen.getHost(),
            listen.getPort(),
            "pd-peer",
            EVENT_LOOPS,
            tls,
            PdPermissions.PEER_PORT);
    var port =
        ReconfigurableServer.open(
            portConfig,
            server ->
                server.service(
                    ReconfigurableServer.grpcServiceBuilder()
                        .addService(new PeerRaftService(receiver))
                        .addService(new PeerMemberService(self, membership, format))
                        .build()));
    closeActions.push(port::close);
  }

  @Override
  public void close() {
    while (!closeActions.isEmpty()) {
      closeActions.pop().run();
    }
  }

  /// The transport of a standalone PD.
  private static final class NoopTransport implements Transport {
    @Override
    public void send(GroupMessage message) {}

    @Override
    public void flush() {}

    @Override
    public void sendSnapshot(
        GroupMessage.OfRaft message, OutgoingSnapshot snapshot, Consumer<SnapshotResult> done) {
      done.accept(SnapshotResult.FAILED);
    }
  }
}
