package dev.cairn.pd.api.grpc;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.grpc.GrpcService;
import dev.cairn.base.env.Env;
import dev.cairn.base.format.MemberFormat;
import dev.cairn.multiraft.transport.AddressBook.StoreAddress;
import dev.cairn.multiraft.transport.ByteRateLimiter;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.OutgoingSnapshot;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.multiraft.transport.TransportListener;
import dev.cairn.multiraft.transport.grpc.GrpcTransport;
import dev.cairn.multiraft.transport.grpc.LinkConfig;
import dev.cairn.multiraft.transport.grpc.RaftReceiver;
import dev.cairn.multiraft.transport.grpc.Recipient;
import dev.cairn.multiraft.transport.grpc.SnapshotLimits;
import dev.cairn.pd.api.tls.PdTls;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.metadata.member.PeerHints;
import dev.cairn.pd.metadata.member.PeerLocator;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.channel.HostPort;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// This member's connections to the other PD members, and its peer port, which a standalone PD does
/// not have.
public final class PeerConnections implements AutoCloseable {
  private static final int SNAPSHOTS_MAX = 4;
  private static final int EVENT_LOOPS = 1;

  private final Env env;
  private final Membership membership;
  private final PdTls tls;
  private final @Nullable URI listen;
  private final GrpcPeerProbe probe;
  private final PeerLocator locator;
  private final PeerRaftService raftService = new PeerRaftService();
  private final Map<String, HttpService> httpRoutes = new ConcurrentHashMap<>();
  private final @Nullable GrpcTransport transport;
  private final Deque<Runnable> closeActions = new ArrayDeque<>();
  private volatile Member self;

  /// Creates the connections; [#openPort] opens the port.
  ///
  /// @param group supplies the Raft group id
  /// @param tls owned by the caller
  /// @param listen the peer listen URL, or null for a standalone PD
  public PeerConnections(
      Env env,
      Membership membership,
      LongSupplier group,
      PeerHints hints,
      PdTls tls,
      @Nullable URI listen) {
    this.env = env;
    this.tls = tls;
    this.membership = membership;
    this.listen = listen;
    this.self = membership.self().withClientUrls(List.of());
    var eventLoops = EventLoops.open("pd-peers", EVENT_LOOPS);
    closeActions.push(eventLoops::close);
    var probeChannels =
        new ChannelPool(eventLoops, env.loops(), ChannelPool.Config.DEFAULT.with(tls.tls()));
    closeActions.push(probeChannels::close);
    this.probe = new GrpcPeerProbe(probeChannels);
    this.locator = new PeerLocator(membership, group, env.random().nextLong() | 1, hints, probe);
    if (listen == null) {
      this.transport = null;
    } else {
      var channels = probeChannels.on(eventLoops);
      closeActions.push(channels::close);
      this.transport =
          new GrpcTransport(
              membership::firstClusterId,
              this::findAddress,
              channels,
              new ByteRateLimiter(0),
              env,
              LinkConfig.DEFAULT);
      closeActions.push(transport::close);
    }
  }

  private void findAddress(long member, Consumer<StoreAddress> found) {
    var address = locator.address(member);
    found.accept(
        address == null
            ? new StoreAddress.Unknown("no known PD member has an address for this member")
            : new StoreAddress.At(address));
  }

  public PeerLocator locator() {
    return locator;
  }

  List<Member> locatedMembers() {
    return locator.located(tls.tls().scheme());
  }

  /// The id of the cluster that serves at a client address, or 0. Blocks.
  public long clusterIdAt(String clientAddress) {
    return probe.clusterId(clientAddress).join();
  }

  /// Fetches the member's format levels. `callback` is called once and must not block; it gets null
  /// if there is no response.
  void fetchFormat(Member member, Consumer<@Nullable MemberFormat> callback) {
    var address = locator.address(member.id());
    if (address == null || !locator.isLocated(member.id())) {
      callback.accept(null);
    } else {
      var _ =
          probe
              .format(address, member.id())
              .thenAccept(format -> callback.accept(format.orElse(null)));
    }
  }

  /// The peer address of `member`, or null if it is this member or its address is unknown.
  public @Nullable String addressOfOther(@Nullable Member member) {
    return member == null || member.id() == self.id() ? null : locator.address(member.id());
  }

  /// Serves these GET routes on the peer port from now on. Each path starts with `/pd/`.
  public void addRoutes(Map<String, HttpService> routes) {
    httpRoutes.putAll(routes);
  }

  private HttpResponse serveHttp(ServiceRequestContext context, HttpRequest request)
      throws Exception {
    var route = httpRoutes.get(context.path());
    return route == null ? HttpResponse.of(HttpStatus.NOT_FOUND) : route.serve(context, request);
  }

  /// The transport for Raft messages to the other members.
  public Transport transport() {
    return transport == null ? new NoopTransport() : transport;
  }

  /// Opens the peer port, which only answers greetings until [#serve].
  ///
  /// @param format called when another member asks for its format levels; must not block
  public void openPort(Supplier<MemberFormat> format) {
    if (listen == null) {
      return;
    }
    var limits = RequestLimits.ofPeerPort(Runtime.getRuntime().maxMemory());
    var portConfig =
        new ReconfigurableServer.Config(
            "--peer-urls",
            HostPort.parse(listen.toString(), "--peer-urls"),
            "pd-peer",
            EVENT_LOOPS,
            tls,
            PdPermissions.PEER_PORT,
            limits);
    var members =
        new PeerMemberService(() -> self, membership, locator, tls.tls().scheme(), format);
    var port =
        ReconfigurableServer.open(
            portConfig,
            server -> {
              server.route().get("prefix:/pd/").build(this::serveHttp);
              limits.addGrpc(
                  server,
                  GrpcService.builder().addService(raftService).addService(members),
                  service -> service);
            });
    closeActions.push(port::close);
  }

  /// Delivers received Raft messages to `inbound` from now on.
  ///
  /// @param current this member, with its client URLs
  /// @param incoming the directory for received snapshots
  public void serve(
      TransportListener inbound, Member current, Path incoming, Consumer<Throwable> onFatal)
      throws IOException {
    self = current;
    if (transport == null) {
      return;
    }
    transport.attach(inbound);
    var limits = new SnapshotLimits(new ByteRateLimiter(0), SNAPSHOTS_MAX);
    var recipient = new Recipient(membership::firstClusterId, current.id());
    var receiver = new RaftReceiver(recipient, inbound, limits, env, incoming, onFatal);
    // Closed after the port, which hands it chunks until then.
    closeActions.addLast(receiver::close);
    raftService.open(receiver);
    locator.activate();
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
