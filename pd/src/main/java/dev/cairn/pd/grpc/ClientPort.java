package dev.cairn.pd.grpc;

import com.linecorp.armeria.server.ServerBuilder;
import dev.cairn.base.env.Clock;
import dev.cairn.net.channel.HostPort;
import dev.cairn.pd.admission.MethodLimits;
import dev.cairn.pd.member.Membership;
import dev.cairn.pd.tls.PdTls;
import dev.cairn.pd.tso.TimestampOracle;
import io.grpc.BindableService;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import kvproto.pdpb.PDGrpc;
import org.jspecify.annotations.Nullable;

/// PD's client port, which serves gRPC, the gRPC health service and HTTP/1.1. The services depend
/// on this member's role; pings are served in every role.
///
/// | role | `pdpb.PD` | etcd API, HTTP |
/// |---|---|---|
/// | leader | everything | everything |
/// | leader, still loading | discovery and TSO; else "not leader" | "no leader" |
/// | follower | discovery; else "not leader" | forwarded to the leader |
///
/// A follower also forwards `pdpb.PD` calls with the header `pd-forwarded-host`, which clients set
/// when they cannot reach the leader.
public final class ClientPort implements AutoCloseable {
  private static final int EVENT_LOOPS = 2;
  private static final String CUT_OFF = "pd-forwarded-host";

  private final Port port;
  private final HealthStatusManager health;
  private final Follower follower;
  private final CallTimes times;
  private final Clock clock;

  private ClientPort(
      Port port, HealthStatusManager health, Follower follower, CallTimes times, Clock clock) {
    this.port = port;
    this.health = health;
    this.follower = follower;
    this.times = times;
    this.clock = clock;
  }

  /// The services of a follower.
  private record Follower(
      Membership membership, HealthStatusManager health, Pages pages, PdTls tls, String version) {
    void addTo(ServerBuilder server) {
      addTo(server, null);
    }

    void addTo(ServerBuilder server, FollowerService.@Nullable Timestamps timestamps) {
      var service = new FollowerService(new Introduction(membership, version), timestamps);
      var toLeader = new ToLeader(membership, tls);
      server.service(
          Port.grpc().addService(service.guarded()).addService(health.getHealthService()).build(),
          own ->
              own.decorate((self, context, request) -> {
                boolean isForLeader =
                    timestamps == null
                        && request.headers().contains(CUT_OFF)
                        && context.path().startsWith("/" + PDGrpc.SERVICE_NAME + "/");
                return (isForLeader ? toLeader : self).serve(context, request);
              }));
      pages.addTo(server);
      server.serviceUnder("/", toLeader);
    }
  }

  /// Starts listening, as a follower. Throws [dev.cairn.base.error.CairnException]: ADDRESS_IN_USE,
  /// or CONFIG_INVALID if the address is not local.
  ///
  /// @param listen the interface and port; port 0 picks a free one
  /// @param pages served in every role
  /// @param tls owned by the caller
  /// @param version PD's version, `x.y.z`
  public static ClientPort open(
      HostPort listen,
      Membership membership,
      Pages pages,
      PdTls tls,
      String version,
      CallTimes times,
      Clock clock) {
    var health = new HealthStatusManager();
    var follower = new Follower(membership, health, pages, tls, version);
    var place =
        new Port.Place("--client-urls", listen.host(), listen.port(), "pd", EVENT_LOOPS, tls);
    return new ClientPort(Port.open(place, follower::addTo), health, follower, times, clock);
  }

  /// The names of all methods of `pdpb.PD`.
  public static Set<String> methods() {
    return Doorkeeper.methods();
  }

  /// Starts serving TSO while the new leader loads the rest of its state.
  public void serveTimestamps(
      TimestampOracle oracle, PdService.Threads threads, Consumer<Throwable> onFatal) {
    var calls = new Calls(follower.membership.clusterId(), () -> false, threads, onFatal);
    port.serve(server -> follower.addTo(server, out -> new TsoStream(calls, oracle, out)));
  }

  /// Starts serving as leader.
  ///
  /// @param others additional gRPC services, such as etcd's
  /// @param http registers the HTTP routes
  public void serve(
      PdService pd,
      MethodLimits limits,
      List<BindableService> others,
      Consumer<ServerBuilder> http) {
    port.serve(server -> {
      server.service(
          Port.grpc()
              .addService(pd)
              .addServices(others.toArray(BindableService[]::new))
              .addService(health.getHealthService())
              .build(),
          service -> new Doorkeeper(times.around(service), limits, clock));
      follower.pages.addTo(server);
      http.accept(server);
    });
  }

  public void serveAsFollower() {
    port.serve(follower::addTo);
  }

  public int number() {
    return port.number();
  }

  /// Makes gRPC health checks report NOT_SERVING.
  public void refuseHealth() {
    health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, ServingStatus.NOT_SERVING);
  }

  @Override
  public void close() {
    refuseHealth();
    port.close();
  }
}
