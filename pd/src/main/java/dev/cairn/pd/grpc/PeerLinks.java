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
public final class PeerLinks implements AutoCloseable {
  private static final int SNAPSHOTS_MAX = 4;
  private static final int EVENT_LOOPS = 1;
  private static final long PATIENCE_SECONDS = 3;

  private final Env env;
  private final Membership membership;
  private final PdTls tls;
  private final @Nullable URI listen;
  private final Path incoming;
  private final @Nullable ChannelPool channels;
  private final @Nullable GrpcTransport transport;
  private final Deque<Runnable> ends = new ArrayDeque<>();

  private PeerLinks(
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
      ends.push(eventLoops::close);
      var config = ChannelPool.Config.DEFAULT.with(tls.tls());
      this.channels = new ChannelPool(eventLoops, env.loops(), config);
      ends.push(channels::close);
      this.transport =
          new GrpcTransport(
              new Whereabouts(this, membership), channels, new ByteRateLimiter(0), env);
      ends.push(transport::close);
    }
  }

  /// Creates the connections; [#serve] opens the port.
  ///
  /// @param tls owned by the caller
  /// @param listen the peer listen URL, or null for a standalone PD
  /// @param incoming the directory for received snapshots
  public static PeerLinks open(
      Env env, Membership membership, PdTls tls, @Nullable URI listen, Path incoming) {
    return new PeerLinks(env, membership, tls, listen, incoming);
  }

  static String address(Member member) {
    return URI.create(member.peerUrls().getFirst()).getAuthority();
  }

  /// Fetches the members known to `member`, itself first. `told` is called once and must not block;
  /// it gets an empty list if there is no response.
  void ask(Member member, Consumer<List<Member>> told) {
    getMembers(
        member,
        answer -> told.accept(answer.getMembersList().stream().map(PdpbCodec::fromProto).toList()));
  }

  /// Fetches the member's format levels. `callback` is called once and must not block; it gets null
  /// if there is no response.
  void askFormat(Member member, Consumer<@Nullable MemberFormat> callback) {
    getMembers(
        member,
        answer -> {
          boolean answered =
              answer.getMembersCount() > 0 && answer.getMembers(0).getMemberId() == member.id();
          callback.accept(answered ? FormatFields.member(answer) : null);
        });
  }

  private void getMembers(Member member, Consumer<GetMembersResponse> told) {
    if (channels == null || member.peerUrls().isEmpty()) {
      told.accept(GetMembersResponse.getDefaultInstance());
      return;
    }
    PDGrpc.newStub(channels.channel(address(member)))
        .withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS)
        .getMembers(GetMembersRequest.getDefaultInstance(), new Answer(told));
  }

  private static final class Answer implements StreamObserver<GetMembersResponse> {
    private final Consumer<GetMembersResponse> told;
    private GetMembersResponse known = GetMembersResponse.getDefaultInstance();

    Answer(Consumer<GetMembersResponse> told) {
      this.told = told;
    }

    @Override
    public void onNext(GetMembersResponse answer) {
      known = answer;
    }

    @Override
    public void onError(Throwable thrown) {
      told.accept(GetMembersResponse.getDefaultInstance());
    }

    @Override
    public void onCompleted() {
      told.accept(known);
    }
  }

  /// The transport for Raft messages to the other members.
  public Transport transport() {
    return transport == null ? new ToNobody() : transport;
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
    var receiver = new RaftReceiver(inbound, limits, env, incoming, onFatal);
    ends.push(receiver::close);
    var place =
        new Port.Place(
            "--peer-urls", listen.getHost(), listen.getPort(), "pd-peer", EVENT_LOOPS, tls);
    var port =
        Port.open(
            place,
            server ->
                server.service(
                    Port.grpc()
                        .addService(new PeerService(receiver))
                        .addService(new SelfService(self, membership, format))
                        .build()));
    ends.push(port::close);
  }

  @Override
  public void close() {
    while (!ends.isEmpty()) {
      ends.pop().run();
    }
  }

  /// The transport of a standalone PD.
  private static final class ToNobody implements Transport {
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
