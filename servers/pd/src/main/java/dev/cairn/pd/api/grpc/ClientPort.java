package dev.cairn.pd.api.grpc;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.grpc.GrpcService;
import dev.cairn.base.env.Clock;
import dev.cairn.base.format.TikvVersion;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.pd.api.admission.MethodLimitRegistry;
import dev.cairn.pd.api.admission.ShedQueries;
import dev.cairn.pd.api.grpc.FollowerService.TsoStreamFactory;
import dev.cairn.pd.api.tls.PdTls;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.service.tso.TsoAllocator;
import dev.cairn.rpc.channel.HostPort;
import io.grpc.BindableService;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import kvproto.pdpb.PDGrpc;
import org.jspecify.annotations.Nullable;

/// PD's client port, which serves gRPC, the gRPC health service and HTTP/1.1. The services depend
/// on this member's role; pings are served in every role.
///
/// | role | `pdpb.PD` | etcd API, HTTP |
/// |---|---|---|
/// | leader | everything | everything |
/// | leader, still loading | discovery and TSO; else a delayed "not leader" | "no leader" |
/// | follower | discovery; else "not leader" | forwarded to the leader |
///
/// A follower also forwards `pdpb.PD` calls with the header `pd-forwarded-host`, which clients set
/// when they cannot reach the leader.
public final class ClientPort implements AutoCloseable {
  private static final int EVENT_LOOPS = 2;
  private static final String FORWARDED_HOST_HEADER = "pd-forwarded-host";

  private final ReconfigurableServer port;
  private final HealthStatusManager health;
  private final FollowerServices follower;
  private final RpcLatencyMetrics latencyMetrics;
  private final Clock clock;

  private ClientPort(
      ReconfigurableServer port,
      HealthStatusManager health,
      FollowerServices follower,
      RpcLatencyMetrics latencyMetrics,
      Clock clock) {
    this.port = port;
    this.health = health;
    this.follower = follower;
    this.latencyMetrics = latencyMetrics;
    this.clock = clock;
  }

  /// The services of a follower.
  ///
  /// @param timestamps set while this member is the leader
  private record FollowerServices(
      Membership membership,
      HealthStatusManager health,
      LocalStatusRoutes statusRoutes,
      PdTls tls,
      RequestLimits requestLimits,
      HandoverDelay handover,
      AtomicReference<@Nullable TsoStreamFactory> timestamps) {
    void addTo(ServerBuilder server) {
      addTo(server, handover.forNextServices());
    }

    void addTo(ServerBuilder server, HandoverDelay.Refusals refusals) {
      var service =
          new FollowerService(
              new MemberDiscoveryHandler(membership, TikvVersion.REPORTED), timestamps::get);
      var forwarder = new LeaderForwarder(membership, tls);
      requestLimits.addGrpc(
          server,
          GrpcService.builder()
              .addService(service.withNotLeaderInterceptor(refusals))
              .addService(statusRoutes.dependencies().diagnostics())
              .addService(health.getHealthService()),
          grpcService ->
              grpcService.decorate((local, context, request) -> {
                boolean isForLeader =
                    timestamps.get() == null
                        && request.headers().contains(FORWARDED_HOST_HEADER)
                        && context.path().startsWith("/" + PDGrpc.SERVICE_NAME + "/");
                return (isForLeader ? forwarder : local).serve(context, request);
              }));
      statusRoutes.addTo(server);
      // TiDB joins the histories of all members, and only the leader has one.
      server
          .route()
          .get("/pd/api/v1/hotspot/regions/history")
          .matchesHeaders("pd-allow-follower-handle")
          .build((_, _) -> HttpResponse.of(MediaType.JSON_UTF_8, "{\"history_hot_region\": []}"));
      server.serviceUnder("/", forwarder);
    }
  }

  /// Starts listening, as a follower. Throws [dev.cairn.base.error.CairnException]: ADDRESS_IN_USE,
  /// or CONFIG_INVALID if the address is not local.
  ///
  /// @param listen the interface and port; port 0 picks a free one
  /// @param statusRoutes served in every role
  /// @param tls owned by the caller
  public static ClientPort open(
      HostPort listen,
      Membership membership,
      LocalStatusRoutes statusRoutes,
      PdTls tls,
      PermissionTable permissions,
      RpcLatencyMetrics latencyMetrics,
      Clock clock) {
    var health = new HealthStatusManager();
    var requestLimits = RequestLimits.ofClientPort(Runtime.getRuntime().maxMemory(), permissions);
    var handover = new HandoverDelay(membership::isLeader);
    var follower =
        new FollowerServices(
            membership,
            health,
            statusRoutes,
            tls,
            requestLimits,
            handover,
            new AtomicReference<>());
    var config =
        new ReconfigurableServer.Config(
            "--client-urls", listen, "pd", EVENT_LOOPS, tls, permissions, requestLimits);
    var port = ReconfigurableServer.open(config, follower::addTo);
    handover.onServicesInstalled();
    return new ClientPort(port, health, follower, latencyMetrics, clock);
  }

  /// The names of all methods of `pdpb.PD`.
  public static Set<String> methods() {
    return PDGrpc.getServiceDescriptor().getMethods().stream()
        .map(method -> String.valueOf(method.getBareMethodName()))
        .collect(Collectors.toUnmodifiableSet());
  }

  /// Starts serving TSO while the new leader loads the rest of its state. It does not replace the
  /// services, which would delay the first timestamp.
  public void serveTimestamps(
      TsoAllocator oracle, PdService.Threads threads, Consumer<Throwable> onFatal) {
    var calls = new RpcDispatcher(follower.membership.clusterId(), () -> false, threads, onFatal);
    follower.timestamps.set(out -> new TsoStreamHandler(calls, oracle, out));
  }

  /// Starts serving as leader.
  ///
  /// @param http registers the HTTP routes
  public void serveAsLeader(
      MethodLimitRegistry limits,
      ShedQueries shed,
      List<BindableService> services,
      Consumer<ServerBuilder> http) {
    replaceServices(server -> {
      follower.requestLimits.addGrpc(
          server,
          GrpcService.builder()
              .intercept(new NamespaceInterceptor(), new EtcdReadInterceptor())
              .addService(follower.statusRoutes.dependencies().diagnostics())
              .addServices(services.toArray(BindableService[]::new))
              .addService(health.getHealthService()),
          service -> latencyMetrics.decorate(new RateLimitDecorator(service, limits, shed, clock)));
      follower.statusRoutes.addTo(server);
      http.accept(server);
    });
  }

  /// Serves what a follower serves, and the HTTP routes that `http` registers.
  public void serveDiscoveryAnd(Consumer<ServerBuilder> http) {
    replaceServices(
        http.andThen(server -> follower.addTo(server, HandoverDelay.Refusals.IMMEDIATE)));
  }

  public void serveAsFollower() {
    follower.timestamps.set(null);
    replaceServices(follower::addTo);
  }

  private void replaceServices(Consumer<ServerBuilder> services) {
    port.replaceServices(services);
    follower.handover.onServicesInstalled();
  }

  /// The routes that are registered now, each as an HTTP method and a path pattern.
  public List<String> routes() {
    return port.routes();
  }

  public int portNumber() {
    return port.portNumber();
  }

  /// Makes gRPC health checks report NOT_SERVING.
  public void markNotServing() {
    health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, ServingStatus.NOT_SERVING);
  }

  @Override
  public void close() {
    markNotServing();
    port.close();
  }
}
