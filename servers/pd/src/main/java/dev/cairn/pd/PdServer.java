package dev.cairn.pd;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.WatchedLoops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.format.TikvVersion;
import dev.cairn.engine.encryption.DataEncryption;
import dev.cairn.net.access.AccessControl;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.net.ready.Readiness;
import dev.cairn.net.revocation.RevocationRoute;
import dev.cairn.net.status.StatusRoute;
import dev.cairn.net.status.StatusRoutes;
import dev.cairn.net.warmup.WarmUp;
import dev.cairn.pd.api.admission.ShedQueries;
import dev.cairn.pd.api.admission.SlowQueryExecutor;
import dev.cairn.pd.api.grpc.ClientPort;
import dev.cairn.pd.api.grpc.MemberInfoFetcher;
import dev.cairn.pd.api.grpc.PdPermissions;
import dev.cairn.pd.api.grpc.PdService;
import dev.cairn.pd.api.grpc.PdWarmUp;
import dev.cairn.pd.api.grpc.RpcLatencyMetrics;
import dev.cairn.pd.api.grpc.StoreHealthProber;
import dev.cairn.pd.api.tls.PdTls;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.pd.extension.CurrentTerm;
import dev.cairn.pd.extension.MemberContext;
import dev.cairn.pd.extension.PdExtension;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.metadata.raft.MetaReplica;
import dev.cairn.pd.metadata.raft.RaftTimingConfig;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.tls.Tls;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running PD member. [#start] opens its data directory, its metadata replica and its ports, in
/// that order. The leader-only services are in [PdLeaderServices]. Thread-safe.
public final class PdServer implements AutoCloseable {
  /// The version reported for PD and the cluster; TiKV clients enable features based on it.
  public static final String VERSION = TikvVersion.REPORTED;

  private static final Logger log = LoggerFactory.getLogger(PdServer.class);

  private static final int DURABLE_THREADS = 2;
  private static final int DURABLE_QUEUE_MAX = 4096;

  private final Membership membership;
  private final MetaReplica replica;
  private final ClientPort port;
  private final ClientUrl advertised;
  private final CloseStack resources;
  private final CompletableFuture<Void> failure;
  private final AtomicBoolean closed = new AtomicBoolean();

  private PdServer(
      Membership membership,
      MetaReplica replica,
      ClientPort port,
      ClientUrl advertised,
      CloseStack resources,
      CompletableFuture<Void> failure) {
    this.membership = membership;
    this.replica = replica;
    this.port = port;
    this.advertised = advertised;
    this.resources = resources;
    this.failure = failure;
  }

  /// Starts a PD member. A standalone PD is serving when this returns; a member of a larger cluster
  /// serves once a majority is up. Throws [CairnException], leaving nothing open: CONFIG_INVALID,
  /// ADDRESS_IN_USE, DATA_DIR_IN_USE, DATA_DIR_FOREIGN, DATA_VERSION_UNKNOWN, FILE_CORRUPT,
  /// DISK_FULL, DISK_FAILED.
  public static PdServer start(Env env, PdConfig config) {
    return start(env, config, List.of());
  }

  /// Starts a PD member that also serves the given status routes.
  public static PdServer start(Env env, PdConfig config, List<StatusRoute> extraRoutes) {
    return start(env, config, extraRoutes, RaftTimingConfig.DEFAULT);
  }

  /// Starts a PD member with other Raft timing, for tests that must not see an election.
  public static PdServer start(
      Env env, PdConfig config, List<StatusRoute> extraRoutes, RaftTimingConfig timing) {
    PdConfigCheck.checkAgreement(config);
    var resources = new CloseStack();
    boolean started = false;
    try {
      var encryption =
          DataEncryption.load(
              env, DataDirectory.encryptedPaths(config.dataDir()), config.security().encryption());
      var routes = new ArrayList<>(extraRoutes);
      routes.add(
          StatusRoutes.json(
              "/pd/api/v1/encryption", query -> encryption.report(config.name(), query)));
      var encrypted = new Env(env.clock(), env.random(), encryption.disk(), env.loops());
      var server = start(encrypted, config, routes, timing, encryption, resources);
      started = true;
      return server;
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.DISK_FAILED, "data directory " + config.dataDir() + ": " + e.getMessage(), e);
    } finally {
      if (!started) {
        resources.close();
      }
    }
  }

  private static PdServer start(
      Env unwatched,
      PdConfig config,
      List<StatusRoute> extraRoutes,
      RaftTimingConfig timing,
      DataEncryption encryption,
      CloseStack resources)
      throws IOException {
    var threads = new WatchedLoops(unwatched.loops(), unwatched.clock());
    var env = new Env(unwatched.clock(), unwatched.random(), unwatched.disk(), threads);
    var listen = ClientUrl.parse("--client-urls", config.clientUrls());
    var advertised = PdConfigCheck.advertisedUrl(config);
    var failure = new CompletableFuture<Void>();
    Consumer<Throwable> onFatal = thrown -> onFatalError(failure, thrown);
    var tls = openTls(env, config, onFatal, resources);

    var directory = openDirectory(env, config, encryption, onFatal, resources);
    var commitPool = env.loops().pool("pd-durable", DURABLE_THREADS, DURABLE_QUEUE_MAX, onFatal);
    resources.add(commitPool::close);
    var metrics = new PrometheusRegistry();
    var shed = new ShedQueries(metrics, env.clock());
    var slowQueryPool = SlowQueryExecutor.open(env.loops(), env.clock(), shed, onFatal);
    resources.add(slowQueryPool::close);
    var local = LocalReplica.open(env, config, timing, tls, directory, onFatal, resources);
    var membership = local.membership();
    var currentTerm = new CurrentTerm();
    var context = memberContext(unwatched, config, local, tls, metrics, currentTerm, onFatal);
    var warmUp = WarmUp.ofProcess(unwatched);
    var status = new MemberStatus(context, local.replica(), warmUp, failure);
    var readiness = Readiness.open(unwatched, "pd-ready", status.checks(threads), onFatal);
    resources.add(readiness::close);
    var listenAddress = new HostPort(listen.socketHost(), listen.port());
    var extensions = openExtensions(context, local, resources);
    var routes =
        status
            .routes(readiness, env.loops(), slowQueryPool)
            .withSlowRoutes(extraRoutes)
            .withSlowRoutes(List.of(RevocationRoute.of("/pd/api/v1", local.revocations())))
            .withPages(server -> extensions.forEach(each -> each.addMemberRoutes(server)));
    var times = new RpcLatencyMetrics(metrics, env.clock(), tls.access());
    var port =
        ClientPort.open(
            listenAddress, membership, routes, tls, permissions(extensions), times, env.clock());
    resources.add(port::close);
    var boundUrl = advertised.withBoundPort(port.portNumber());
    var self = new PdPeers(config).withUrls(membership.self(), boundUrl);
    local.servePeers(self, directory, onFatal);
    var probes = new StoreHealthProber(env, tls.tls());
    resources.add(probes::close);
    var leaderServices =
        new PdLeaderServices(
            new PdLeaderServices.Dependencies(
                env,
                config,
                membership,
                self,
                port,
                new MemberInfoFetcher(local.links(), membership),
                probes,
                extensions,
                directory,
                local.revocations(),
                new PdService.Threads(commitPool, slowQueryPool),
                currentTerm,
                shed,
                onFatal));
    resources.add(local.replica()::stepDown);
    local.replica().start(leaderServices);
    var _ = failure.whenComplete((_, _) -> port.markNotServing());
    logStarted(config, boundUrl, membership);
    awaitLeadershipIfAlone(membership, leaderServices, failure);
    resources.add(warmUp::close);
    warmUp.start(
        new PdWarmUp(warmUp, env.clock(), tls, PdConfigCheck.certificateHosts(config)),
        readiness::checkNow);
    return new PdServer(membership, local.replica(), port, boundUrl, resources, failure);
  }

  private static DataDirectory openDirectory(
      Env env,
      PdConfig config,
      DataEncryption encryption,
      Consumer<Throwable> onFatal,
      CloseStack resources)
      throws IOException {
    var directory = new DataDirectory(env.disk(), config.dataDir());
    resources.add(directory::close);
    resources.add(encryption::close);
    encryption.start(directory, onFatal);
    return directory;
  }

  private static PdTls openTls(
      Env env, PdConfig config, Consumer<Throwable> onFatal, CloseStack resources) {
    var tls = Tls.open(config.security().tls(), env, onFatal);
    resources.add(tls::close);
    var access =
        AccessControl.open(
            tls, config.security().rolesPath(), config.security().auditLogPath(), env, onFatal);
    if (access != null) {
      resources.add(access::close);
    }
    var pdTls = new PdTls(tls, access, env.loops());
    resources.add(pdTls::close);
    return pdTls;
  }

  private static MemberContext memberContext(
      Env env,
      PdConfig config,
      LocalReplica local,
      PdTls tls,
      PrometheusRegistry metrics,
      CurrentTerm currentTerm,
      Consumer<Throwable> onFatal) {
    var membership = local.membership();
    Supplier<@Nullable String> leader = () -> local.links().addressOfOther(membership.leader());
    return new MemberContext(
        env,
        membership,
        leader,
        tls,
        local.revocations(),
        metrics,
        currentTerm,
        config,
        VERSION,
        onFatal);
  }

  private static List<PdExtension> openExtensions(
      MemberContext context, LocalReplica local, CloseStack resources) {
    var extensions = new ArrayList<PdExtension>();
    for (var provider : PdExtensions.all()) {
      var extension = provider.open(context);
      resources.add(extension::close);
      local.links().addRoutes(extension.peerRoutes());
      extensions.add(extension);
    }
    return extensions;
  }

  private static PermissionTable permissions(List<PdExtension> extensions) {
    var table = PdPermissions.CLIENT_PORT;
    for (var extension : extensions) {
      table = extension.addPermissions(table);
    }
    return table;
  }

  private static void logStarted(PdConfig config, ClientUrl advertised, Membership membership) {
    log.atInfo()
        .addKeyValue("name", config.name())
        .addKeyValue("client_url", advertised)
        .addKeyValue("members", membership.voters().size())
        .addKeyValue("data_dir", config.dataDir())
        .log("PD started");
  }

  private static void awaitLeadershipIfAlone(
      Membership membership, PdLeaderServices leaderServices, CompletableFuture<Void> failure) {
    if (membership.allMembers().size() != 1) {
      return;
    }
    try {
      CompletableFuture.anyOf(leaderServices.firstLeadership(), failure).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof CairnException cause) {
        throw new CairnException(cause.code(), String.valueOf(cause.getMessage()), cause);
      }
      throw e;
    }
  }

  /// The advertised client address, `host:port`.
  public String clientAddress() {
    return advertised.address();
  }

  /// The routes that the client port serves now, each as an HTTP method and a path pattern.
  public List<String> routes() {
    return port.routes();
  }

  /// The cluster id, generated by the first leader; 0 until then.
  public long clusterId() {
    return membership.clusterId();
  }

  /// Whether this member is the leader.
  public boolean leads() {
    return replica.leader() == membership.self().id();
  }

  /// Completes exceptionally on a fatal error, such as a disk failure or a bug; the owner must then
  /// close the server. Never completes normally.
  public CompletionStage<Void> failure() {
    return failure.minimalCompletionStage();
  }

  private static void onFatalError(CompletableFuture<Void> failure, Throwable thrown) {
    boolean first = failure.completeExceptionally(thrown);
    if (first && !wasRemoved(thrown)) {
      log.atError()
          .setCause(thrown)
          .log("fatal error; PD must be stopped; acknowledged changes are durable");
    }
  }

  /// Whether the failure only means that this member was removed from its cluster.
  public static boolean wasRemoved(Throwable thrown) {
    return thrown instanceof CairnException failure && failure.code() == ErrorCode.MEMBER_REMOVED;
  }

  /// Transfers leadership if another member can take it, ends all streams and releases all
  /// resources.
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    port.markNotServing();
    resources.close();
    log.atInfo().log("PD stopped");
  }
}
