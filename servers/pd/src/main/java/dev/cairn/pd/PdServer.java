package dev.cairn.pd;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loops;
import dev.cairn.base.env.WatchedLoops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.format.MemberFormat;
import dev.cairn.base.format.TikvVersion;
import dev.cairn.engine.Engine;
import dev.cairn.engine.encryption.DataEncryption;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import dev.cairn.net.access.AccessControl;
import dev.cairn.net.access.OwnCertificate;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.net.debug.DebugRoutes;
import dev.cairn.net.debug.DiagnosticsService;
import dev.cairn.net.ready.CertificateChecks;
import dev.cairn.net.ready.Readiness;
import dev.cairn.net.ready.ReadinessLevel;
import dev.cairn.net.ready.ReadyCheck;
import dev.cairn.net.ready.ReadyMetrics;
import dev.cairn.net.ready.ReadyRoutes;
import dev.cairn.net.revocation.RevocationRoute;
import dev.cairn.net.revocation.Revocations;
import dev.cairn.net.status.RuntimeMetrics;
import dev.cairn.net.status.StatusRoute;
import dev.cairn.net.status.StatusRoutes;
import dev.cairn.net.status.TlsRoute;
import dev.cairn.net.warmup.WarmUp;
import dev.cairn.pd.api.admission.ShedQueries;
import dev.cairn.pd.api.admission.SlowQueryExecutor;
import dev.cairn.pd.api.grpc.ClientPort;
import dev.cairn.pd.api.grpc.LocalStatusRoutes;
import dev.cairn.pd.api.grpc.MemberInfoFetcher;
import dev.cairn.pd.api.grpc.PdPermissions;
import dev.cairn.pd.api.grpc.PdService;
import dev.cairn.pd.api.grpc.PdWarmUp;
import dev.cairn.pd.api.grpc.PeerConnections;
import dev.cairn.pd.api.grpc.RpcLatencyMetrics;
import dev.cairn.pd.api.grpc.StoreHealthProber;
import dev.cairn.pd.api.http.JoinClient;
import dev.cairn.pd.api.tls.PdTls;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.pd.extension.CurrentTerm;
import dev.cairn.pd.extension.MemberContext;
import dev.cairn.pd.extension.PdExtension;
import dev.cairn.pd.metadata.format.StoredFormatLevels;
import dev.cairn.pd.metadata.kv.EngineView;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.metadata.raft.MemberIdentity;
import dev.cairn.pd.metadata.raft.MetaReplica;
import dev.cairn.pd.metadata.raft.RaftTimingConfig;
import dev.cairn.pd.monitoring.metrics.FaultToleranceMetrics;
import dev.cairn.pd.monitoring.metrics.MemberMetrics;
import dev.cairn.pd.monitoring.metrics.PdMetrics;
import dev.cairn.pd.monitoring.metrics.TsoMetrics;
import dev.cairn.pd.monitoring.ready.PdReadinessChecks;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.tso.TsoAllocator;
import dev.cairn.pd.service.tso.TsoClock;
import dev.cairn.pd.tolerance.FaultToleranceMonitor;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.placement.BackgroundMarker;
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
  private static final long LOG_SEGMENT_BYTES = 16 << 20;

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
    var local = openReplica(env, config, timing, tls, directory, onFatal, resources);
    var membership = local.membership();
    var currentTerm = new CurrentTerm();
    var tlsChecks = certificateChecks(env, config, tls);
    var warmUp = WarmUp.ofProcess(unwatched);
    var checks = readinessChecks(failure, local, currentTerm, threads, tlsChecks, warmUp);
    var readiness = Readiness.open(unwatched, "pd-ready", checks, onFatal);
    resources.add(readiness::close);
    var listenAddress = new HostPort(listen.socketHost(), listen.port());
    var routeDependencies = routeDependencies(env, config, slowQueryPool, tls);
    MemberMetrics.register(metrics, local.replica().metrics());
    var context = memberContext(unwatched, config, local, tls, metrics, currentTerm, onFatal);
    var extensions = openExtensions(context, local, resources);
    var routes =
        statusRoutes(failure, readiness, currentTerm, routeDependencies, metrics)
            .withFastRoute(upstreamReadyRoute(failure, local.replica(), warmUp))
            .withSlowRoutes(extraRoutes)
            .withSlowRoutes(List.of(RevocationRoute.of("/pd/api/v1", local.revocations())))
            .withPages(server -> extensions.forEach(each -> each.addMemberRoutes(server)));
    var times = new RpcLatencyMetrics(metrics, env.clock(), tls.access());
    var port =
        ClientPort.open(
            listenAddress, membership, routes, tls, permissions(extensions), times, env.clock());
    resources.add(port::close);
    var boundUrl = advertised.withBoundPort(port.portNumber());
    var self = withUrls(membership.self(), boundUrl, config);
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
    warmUp.start(new PdWarmUp(warmUp, env.clock(), tls, tlsHosts(config)), readiness::checkNow);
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

  /// The leader asks every second for this member's format levels. Each time, the member compares
  /// its directory with the required level in its own copy of the metadata.
  private static Supplier<MemberFormat> formatReporter(
      Env env,
      Engine engine,
      DataDirectory directory,
      Consumer<Throwable> onFatal,
      CloseStack resources) {
    var marker = new BackgroundMarker(directory, env.loops(), onFatal);
    resources.add(marker::close);
    var levels = new StoredFormatLevels(new EngineView(engine));
    return () -> {
      marker.require(levels.required());
      return MemberFormat.of(directory);
    };
  }

  private static LocalStatusRoutes.Dependencies routeDependencies(
      Env env, PdConfig config, Loops.Pool slowQueryPool, PdTls tls) {
    var diagnostics = new DiagnosticsService(env.loops(), config.dataDir());
    return new LocalStatusRoutes.Dependencies(slowQueryPool, env.loops(), tls.tls(), diagnostics);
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

  private static List<String> tlsHosts(PdConfig config) {
    return config.security().tls().isOn() ? PdConfigCheck.advertisedHosts(config) : List.of();
  }

  /// Only logs a problem, because a single member can serve without connecting to anyone.
  private static List<ReadyCheck> certificateChecks(Env env, PdConfig config, PdTls tls) {
    var own = new OwnCertificate(tls.tls(), tlsHosts(config));
    if (!own.problem().isEmpty()) {
      log.atError().addKeyValue("reason", own.problem()).log("TLS connections will fail");
    }
    return CertificateChecks.of(own, ReadinessLevel.ADVISORY, env.clock());
  }

  private static List<ReadyCheck> readinessChecks(
      CompletableFuture<Void> failure,
      LocalReplica local,
      CurrentTerm currentTerm,
      WatchedLoops threads,
      List<ReadyCheck> certificates,
      WarmUp warmUp) {
    return PdReadinessChecks.of(
        new PdReadinessChecks.Dependencies(
            () -> failureCause(failure),
            local.replica()::leader,
            local.replica()::lag,
            () -> knowsRegions(currentTerm.find(PlacementDriver.class).get()),
            currentTerm.find(TsoClock.class),
            threads,
            certificates,
            warmUp));
  }

  private static StatusRoute upstreamReadyRoute(
      CompletableFuture<Void> failure, MetaReplica replica, WarmUp warmUp) {
    return PdReadinessChecks.upstreamRoute(
        () -> !failure.isDone() && warmUp.isFinished(), replica::leader, replica::lag);
  }

  /// False only on a leader that lacks heartbeats from most Regions.
  private static boolean knowsRegions(@Nullable PlacementDriver driver) {
    return driver == null || driver.isPrepared();
  }

  private static @Nullable Throwable failureCause(CompletableFuture<Void> failure) {
    return failure.isCompletedExceptionally() ? failure.exceptionNow() : null;
  }

  private static List<String> livenessProblems(@Nullable Throwable stopped) {
    return stopped == null ? List.of() : List.of("PD has stopped: " + stopped);
  }

  private static LocalStatusRoutes statusRoutes(
      CompletableFuture<Void> failure,
      Readiness readiness,
      CurrentTerm currentTerm,
      LocalStatusRoutes.Dependencies routeDependencies,
      PrometheusRegistry metrics) {
    RuntimeMetrics.register(metrics);
    ReadyMetrics.register(metrics, readiness);
    CertificateChecks.registerMetric(metrics, routeDependencies.tls());
    TsoMetrics.register(metrics, currentTerm.find(TsoAllocator.class));
    PdMetrics.register(metrics, currentTerm.find(PlacementDriver.class));
    FaultToleranceMetrics.register(metrics, currentTerm.find(FaultToleranceMonitor.class));
    var cheapRoutes = new ArrayList<>(ReadyRoutes.of(readiness));
    cheapRoutes.add(TlsRoute.of("/pd/api/v1", routeDependencies.tls()));
    cheapRoutes.add(StatusRoutes.live(() -> livenessProblems(failureCause(failure))));
    var slowRoutes = new ArrayList<>(DebugRoutes.all());
    slowRoutes.add(StatusRoutes.metrics(metrics));
    return new LocalStatusRoutes(cheapRoutes, slowRoutes, routeDependencies);
  }

  private static Member withUrls(Member stored, ClientUrl client, PdConfig config) {
    return stored
        .withClientUrls(List.of(client.toString()))
        .withPeerUrls(newPeerUrls(stored, config));
  }

  /// The peer URLs to record for this member, or none to keep the recorded ones. The listen URL
  /// never replaces a recorded URL, as other members may not be able to reach it.
  private static List<String> newPeerUrls(Member stored, PdConfig config) {
    boolean shouldUpdate =
        !config.advertisePeerUrls().isEmpty()
            || (stored.peerUrls().isEmpty() && !config.peerUrls().isEmpty());
    return shouldUpdate ? List.of(new PdPeers(config).advertisedPeerUrl()) : List.of();
  }

  /// This member's metadata replica and its connections to the other members.
  private record LocalReplica(
      MetaReplica replica,
      MemberAdmission admission,
      Membership membership,
      Revocations revocations) {
    PeerConnections links() {
      return admission.links();
    }

    void servePeers(Member self, DataDirectory directory, Consumer<Throwable> onFatal)
        throws IOException {
      links().serve(replica.inbound(), self, directory.snapshotDir().resolve("receive"), onFatal);
      admission.watch();
    }
  }

  private static LocalReplica openReplica(
      Env env,
      PdConfig config,
      RaftTimingConfig timing,
      PdTls tls,
      DataDirectory directory,
      Consumer<Throwable> onFatal,
      CloseStack resources)
      throws IOException {
    var engine = RocksEngine.open(env.disk(), directory.engineDir(), RocksOptions.withoutWal());
    resources.add(engine::close);
    var segments = SegmentRaftLogConfig.defaults().withSegmentBytes(LOG_SEGMENT_BYTES);
    var raftLog = SegmentRaftLog.open(env.disk(), directory.raftLogDir(), segments);
    resources.add(raftLog::close);
    var revocations = Revocations.load(tls.tls(), env.disk(), config.dataDir());
    var stored = loadOrCreateIdentity(env, config, tls, engine, raftLog, directory);
    var snapshots = directory.snapshotDir();
    var format = formatReporter(env, engine, directory, onFatal, resources);
    var admission = new MemberAdmission(env, config, tls, engine, raftLog, stored, onFatal);
    resources.add(admission::close);
    var links = admission.links();
    links.openPort(format);
    var identity = admission.admit();
    directory.markAsMember();
    var dependencies =
        new MetaReplica.Dependencies(env, engine, raftLog, links.transport(), snapshots, onFatal);
    var replica = new MetaReplica(dependencies, identity, timing);
    resources.add(replica::close);
    var membership =
        new Membership(replica.view(), identity.self(), replica::leader, admission.peerAddresses());
    var exchange =
        MemberRevocations.follow(revocations, tls.tls(), membership, env.loops(), onFatal);
    resources.add(exchange::close);
    // The first member to start gets no answer, and relies on its file.
    var _ = exchange.catchUp();
    return new LocalReplica(replica, admission, membership, revocations);
  }

  private static MemberIdentity loadOrCreateIdentity(
      Env env,
      PdConfig config,
      PdTls tls,
      Engine engine,
      RaftLog raftLog,
      DataDirectory directory) {
    if (config.forceNewCluster() && MemberIdentity.read(engine, config.name()) == null) {
      throw PdConfigCheck.nothingToForce(config);
    }
    var joinUrls = new PdPeers(config).joinUrls();
    if (joinUrls.isEmpty()) {
      return new PdPeers(config).initialMembers().loadOrBootstrap(engine, raftLog, env.disk());
    }
    var call = new JoinClient(joinUrls, tls);
    var stored = MemberIdentity.read(engine, config.name());
    if (stored != null) {
      checkCluster(MetaNumberCodec.read(new EngineView(engine), MetaKeys.CLUSTER_ID, 0), call);
      return stored;
    }
    var self = ClientUrl.parse("--client-urls", config.clientUrls()).toString();
    for (var pd : joinUrls) {
      if (pd.toString().equals(self) || pd.toString().equals(config.advertiseClientUrls())) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID,
            "--join lists this member's own URL %s: list only members of the running cluster"
                .formatted(pd));
      }
    }
    var accepted = call.join(config.name(), new PdPeers(config).advertisedPeerUrl());
    directory.mark(accepted.required());
    var joinState = accepted.joinState();
    log.atInfo()
        .addKeyValue("name", config.name())
        .addKeyValue("members", joinState.members().stream().map(Member::name).toList())
        .log("joining the PD cluster as a learner; waiting for a metadata snapshot");
    return joinState.initializeStorage(engine, raftLog, env.disk());
  }

  /// A member that restarts with `--join` needs no response from those URLs, but fails if they
  /// belong to another cluster.
  private static void checkCluster(long localId, JoinClient call) {
    long remoteId = localId == 0 ? 0 : call.clusterId();
    if (remoteId != 0 && remoteId != localId) {
      throw new CairnException(
          ErrorCode.DATA_DIR_FOREIGN,
          "the data directory belongs to cluster %s, but --join points to cluster %s"
              .formatted(Long.toUnsignedString(localId), Long.toUnsignedString(remoteId)));
    }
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
