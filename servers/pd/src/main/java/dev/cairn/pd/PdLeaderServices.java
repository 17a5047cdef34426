package dev.cairn.pd;

import com.linecorp.armeria.server.ServerBuilder;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.revocation.Revocations;
import dev.cairn.pd.api.admission.MethodLimitRegistry;
import dev.cairn.pd.api.admission.ShedQueries;
import dev.cairn.pd.api.grpc.BackupScheduleService;
import dev.cairn.pd.api.grpc.ClientPort;
import dev.cairn.pd.api.grpc.ClusterTimeService;
import dev.cairn.pd.api.grpc.DefinitionsService;
import dev.cairn.pd.api.grpc.FenceService;
import dev.cairn.pd.api.grpc.FunctionCatalogService;
import dev.cairn.pd.api.grpc.HistoryService;
import dev.cairn.pd.api.grpc.KeyspaceService;
import dev.cairn.pd.api.grpc.LogBackupTaskService;
import dev.cairn.pd.api.grpc.MemberInfoFetcher;
import dev.cairn.pd.api.grpc.PdService;
import dev.cairn.pd.api.grpc.StoreHealthProber;
import dev.cairn.pd.api.grpc.etcd.EtcdServices;
import dev.cairn.pd.api.http.ApiJson;
import dev.cairn.pd.api.http.HttpApi;
import dev.cairn.pd.api.http.RecoveryRoutes;
import dev.cairn.pd.cluster.StoreSettings;
import dev.cairn.pd.config.MemberSettings;
import dev.cairn.pd.extension.LeaderState;
import dev.cairn.pd.extension.PdExtension;
import dev.cairn.pd.metadata.format.ClusterNode;
import dev.cairn.pd.metadata.format.FormatCoordinator;
import dev.cairn.pd.metadata.format.StoredFormatLevels;
import dev.cairn.pd.metadata.kv.FencedMetaStore;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.metadata.membership.MembershipService;
import dev.cairn.pd.metadata.raft.LeaderTerm;
import dev.cairn.pd.metadata.raft.LeadershipListener;
import dev.cairn.pd.metadata.recovery.ClusterRecovery;
import dev.cairn.pd.metadata.recovery.RecoveryHold;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.backupschedule.BackupSchedules;
import dev.cairn.pd.service.etcd.BlockingEtcd;
import dev.cairn.pd.service.fence.FenceStore;
import dev.cairn.pd.service.gc.ClientGcWorker;
import dev.cairn.pd.service.gc.ExpiredLockResolver;
import dev.cairn.pd.service.gc.GcHorizon;
import dev.cairn.pd.service.gc.GcWorker;
import dev.cairn.pd.service.history.BreakStore;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import dev.cairn.pd.service.logbackup.BackupHistory;
import dev.cairn.pd.service.logbackup.LogBackupTasks;
import dev.cairn.pd.service.resourcegroup.GroupUsage;
import dev.cairn.pd.service.resourcegroup.ResourceControl;
import dev.cairn.pd.service.safepoint.GcState;
import dev.cairn.pd.service.safepoint.GcStateManager;
import dev.cairn.pd.service.tso.ExternalTimestamp;
import dev.cairn.pd.service.tso.TsoAllocator;
import dev.cairn.pd.service.tso.TsoClock;
import dev.cairn.pd.tolerance.FaultToleranceMonitor;
import dev.cairn.pd.tolerance.Places;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import kvproto.resource_manager.Consumption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts and stops the services that run only on the PD leader. [#startServices] builds them from
/// the metadata at the start of each term; they are discarded when the term ends. A
/// [ClusterRecovery] stops and rebuilds them within a term.
///
/// Thread-safe: one lock orders the starts and stops.
final class PdLeaderServices implements LeadershipListener {
  private static final Logger log = LoggerFactory.getLogger(PdLeaderServices.class);
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final Duration FAST_TICK = Duration.ofMillis(100);
  private static final Duration TSO_TICK = Duration.ofMillis(500);
  private static final Duration HOLD_REMINDER = Duration.ofMinutes(10);
  private static final Duration STATISTICS_INTERVAL = Duration.ofSeconds(30);
  private static final long ID_MASK = Long.MAX_VALUE;

  private final Dependencies dependencies;
  private final CompletableFuture<Void> firstLeadership = new CompletableFuture<>();
  private @Nullable RunningServices running;
  private @Nullable TermServices currentTerm;

  /// Non-null while this member is the leader; read by other threads.
  private volatile @Nullable PlacementDriver currentDriver;

  private volatile @Nullable TsoAllocator tsoAllocator;
  private volatile @Nullable GcStateManager gcStates;
  private volatile @Nullable LogBackupTasks logBackupTasks;
  private volatile @Nullable BackupSchedules backupSchedules;
  private volatile @Nullable GroupUsage groupUsage;
  private volatile @Nullable FaultToleranceMonitor faultTolerance;

  /// The objects that outlive a term.
  ///
  /// @param self this member, with its current URLs
  /// @param memberInfoFetcher fetches the other members' names, client URLs and format levels
  /// @param commitPool runs requests that wait for a metadata commit
  /// @param slowQueryPool runs slow queries
  /// @param onFatal receives failures that must stop PD
  record Dependencies(
      Env env,
      PdConfig config,
      Membership membership,
      Member self,
      ClientPort port,
      MemberInfoFetcher memberInfoFetcher,
      StoreHealthProber probes,
      List<PdExtension> extensions,
      DataDirectory directory,
      Revocations revocations,
      Loops.Pool commitPool,
      Loops.Pool slowQueryPool,
      ShedQueries shed,
      Consumer<Throwable> onFatal) {}

  private record Backups(
      LogBackupTasks logTasks, BackupHistory history, BackupSchedules schedules) {}

  private record BackupServices(LogBackupTaskService logTask, BackupScheduleService schedule) {}

  private record RunningServices(
      FencedMetaStore meta,
      RecoveryHold hold,
      PdService service,
      EtcdRuntime etcd,
      GcWorker gcController,
      ClientGcWorker clientGc,
      ExpiredLockResolver lockResolver,
      List<Loop> loops) {}

  PdLeaderServices(Dependencies dependencies) {
    this.dependencies = dependencies;
  }

  @Override
  public synchronized void onBecomeLeader(LeaderTerm leaderTerm) {
    var term = new TermServices(leaderTerm);
    currentTerm = term;
    term.restart();
  }

  /// The services of one term. Once the term has ended, it starts and stops nothing.
  private final class TermServices implements ClusterRecovery.Services {
    private final LeaderTerm leaderTerm;
    private final ClusterRecovery recovery;

    TermServices(LeaderTerm leaderTerm) {
      this.leaderTerm = leaderTerm;
      int maxReplicas = dependencies.config().replication().maxReplicas();
      this.recovery =
          new ClusterRecovery(leaderTerm, dependencies.env().clock(), maxReplicas, this);
    }

    @Override
    public void stop() {
      synchronized (PdLeaderServices.this) {
        if (equals(currentTerm)) {
          stopServices();
        }
      }
    }

    @Override
    public void restart() {
      synchronized (PdLeaderServices.this) {
        if (!equals(currentTerm)) {
          return;
        }
        if (running != null) {
          stopServices();
        }
        try {
          start();
          firstLeadership.complete(null);
        } catch (CairnException e) {
          onFailure(e);
        }
      }
    }

    private void start() {
      initClusterId(leaderTerm);
      MemberRevocations.merge(dependencies.revocations(), leaderTerm);
      var membershipService = openMembershipService(leaderTerm);
      var routes = new RecoveryRoutes(recovery, dependencies.commitPool());
      if (recovery.isCollecting()) {
        dependencies.port().serveDiscoveryAnd(routes::registerAlone);
        log.atWarn()
            .log(
                "PD is being recovered and serves nothing until the stores have reported; see"
                    + " `cairn pd-recover --status`");
      } else {
        running = startServices(leaderTerm, membershipService, routes);
      }
    }

    @Override
    public @Nullable RecoveryHold hold() {
      synchronized (PdLeaderServices.this) {
        return running == null || !equals(currentTerm) ? null : running.hold();
      }
    }

    @Override
    public boolean hasLease() {
      return leaderTerm.hasLease();
    }
  }

  /// Completes when this member first serves as leader.
  CompletableFuture<Void> firstLeadership() {
    return firstLeadership;
  }

  /// The scheduling driver, or null unless this member is the leader. Any thread.
  @Nullable PlacementDriver driver() {
    return currentDriver;
  }

  /// The clock that timestamps follow, or null unless this member is the leader. Any thread.
  @Nullable TsoClock tsoClock() {
    var allocator = tsoAllocator;
    return allocator == null ? null : allocator.clock();
  }

  /// The allocator of timestamps, or null unless this member is the leader. Any thread.
  @Nullable TsoAllocator tsoAllocator() {
    return tsoAllocator;
  }

  /// The state of every GC scope; empty unless this member is the leader. Any thread.
  List<GcState> gcStates() {
    var current = gcStates;
    return current == null ? List.of() : current.recentStates();
  }

  /// The log backup task's manager, or null unless this member is the leader. Any thread.
  @Nullable LogBackupTasks logBackupTasks() {
    return logBackupTasks;
  }

  /// The backup schedule's manager, or null unless this member is the leader. Any thread.
  @Nullable BackupSchedules backupSchedules() {
    return backupSchedules;
  }

  /// What each resource group has used; empty unless this member is the leader. Any thread.
  Map<String, Consumption> groupUsage() {
    var current = groupUsage;
    return current == null ? Map.of() : current.all();
  }

  /// Tells what the cluster survives, or null unless this member is the leader. Any thread.
  @Nullable FaultToleranceMonitor faultTolerance() {
    return faultTolerance;
  }

  private RunningServices startServices(
      LeaderTerm leaderTerm, MembershipService membershipService, RecoveryRoutes recoveryRoutes) {
    var env = dependencies.env();
    var membership = dependencies.membership();
    var meta = new FencedMetaStore(leaderTerm, leaderTerm::hasLease);

    var ids = new IdAllocator(meta);
    var threads = new PdService.Threads(dependencies.commitPool(), dependencies.slowQueryPool());
    var oracle = serveTimestamps(leaderTerm, meta, threads);
    var driver = openDriver(meta, oracle.clock(), ids);
    currentDriver = driver;
    var formats = openFormats(meta, driver);
    var keyspaces = new KeyspaceManager(meta, env.clock());
    var fences = new FenceStore(meta, () -> oracle.next(1));
    var etcd = EtcdRuntime.open(env, meta, leaderTerm.term(), membership, this::onFailure);
    var gc = openGc(meta, oracle.clock(), keyspaces, etcd);
    var backups = openBackups(meta, gc, oracle);
    var gcDependencies = gcDependencies(driver, gc, oracle);
    var clientGc = new ClientGcWorker(gcDependencies);

    var jobLoop = env.loops().open("pd-region-jobs", this::onFailure);
    var extensions =
        startExtensions(oracle.clock(), driver, membershipService, gc, backups, etcd, fences);
    var components =
        new PdService.Components(
            env.clock(),
            membership,
            driver,
            oracle,
            new ExternalTimestamp(meta),
            ids,
            gc,
            clientGc,
            formats,
            extensions.stream().map(PdExtension.Term::heartbeats).toList(),
            etcd.store(),
            PdServer.VERSION);
    var service = new PdService(components, threads, jobLoop, dependencies.onFatal());
    var http = openHttpApi(membershipService, formats, driver, service);
    var control = ResourceControl.open(etcd.store(), env.clock());
    var extraServices = new ArrayList<>(openEtcdServices(etcd, membershipService, control).all());
    extraServices.add(new DefinitionsService(components, threads, dependencies.onFatal()));
    extraServices.add(new FunctionCatalogService(components, threads, dependencies.onFatal()));
    extraServices.add(new ClusterTimeService(components, threads, dependencies.onFatal()));
    var backupServices = openBackupServices(backups, meta, driver, threads);
    extraServices.addAll(List.of(backupServices.logTask(), backupServices.schedule()));
    var breaks = new BreakStore(meta, env.clock(), () -> oracle.next(1));
    extraServices.add(openHistoryService(breaks, meta, threads));
    extraServices.add(openFenceService(fences, meta, threads));
    extraServices.add(
        new KeyspaceService(
            keyspaces, service, components, threads, jobLoop, dependencies.onFatal()));
    var limits = new MethodLimitRegistry(meta, env.clock(), ClientPort.methods());
    Consumer<ServerBuilder> routes =
        server -> {
          extensions.forEach(extension -> extension.routes().accept(server));
          http.registerRoutes(server, limits, keyspaces, gc, oracle, control, backups.schedules());
          recoveryRoutes.register(server);
        };
    dependencies.port().serveAsLeader(service, limits, dependencies.shed(), extraServices, routes);

    var timer = openTimer(meta);
    scheduleDriver(timer, service, driver, membershipService);
    scheduleRepeating(timer, TICK, new HistoryTicker(breaks, driver, gc, backups.logTasks())::tick);
    scheduleRepeating(timer, TICK, () -> tickFormats(formats));
    scheduleRepeating(timer, TSO_TICK, oracle::updateBoundIfNeeded);
    scheduleStatistics(timer, control.tokens().usage(), http);
    var gcController = scheduleGc(timer, new GcWorker(gcDependencies, meta), clientGc);
    var lockResolver = scheduleBackups(timer, backups, driver, oracle);
    var hold = scheduleReminder(timer, new RecoveryHold(meta, driver, gc));
    logReady(leaderTerm);
    return new RunningServices(
        meta, hold, service, etcd, gcController, clientGc, lockResolver, List.of(jobLoop, timer));
  }

  private Loop openTimer(MetaStore meta) {
    var timer = dependencies.env().loops().open("pd-timer", this::onFailure);
    scheduleRepeating(timer, TICK, () -> MemberRevocations.merge(dependencies.revocations(), meta));
    scheduleRepeating(timer, TICK, dependencies.shed()::sample);
    return timer;
  }

  private TsoAllocator serveTimestamps(
      LeaderTerm leaderTerm, FencedMetaStore meta, PdService.Threads threads) {
    var window = dependencies.config().tsoWindow();
    GcHorizon.inheritTime(meta, window);
    var oracle = new TsoAllocator(meta, dependencies.env().clock(), window, meta::hasLease);
    oracle.updateBoundIfNeeded();
    tsoAllocator = oracle;
    dependencies.port().serveTimestamps(oracle, threads, dependencies.onFatal());
    log.atInfo().addKeyValue("term", leaderTerm.term()).log("PD leader is serving timestamps");
    return oracle;
  }

  private EtcdServices openEtcdServices(
      EtcdRuntime etcd, MembershipService membershipService, ResourceControl control) {
    return EtcdServices.of(
        etcd::store,
        dependencies.membership(),
        membershipService,
        dependencies.commitPool(),
        control);
  }

  private Backups openBackups(MetaStore meta, GcStateManager gc, TsoAllocator oracle) {
    var tasks = new LogBackupTasks(meta, dependencies.env().clock(), gc, () -> oracle.next(1));
    var schedules = new BackupSchedules(meta, oracle.clock(), () -> oracle.next(1), tasks);
    logBackupTasks = tasks;
    backupSchedules = schedules;
    var history = new BackupHistory(meta, tasks, () -> oracle.next(1), dependencies.env().random());
    return new Backups(tasks, history, schedules);
  }

  private BackupServices openBackupServices(
      Backups backups, FencedMetaStore meta, PlacementDriver driver, PdService.Threads threads) {
    var verifier = dependencies.probes().storeVerifier(driver);
    long clusterId = dependencies.membership().clusterId();
    var onFatal = dependencies.onFatal();
    return new BackupServices(
        new LogBackupTaskService(
            backups.logTasks(), backups.history(), verifier, clusterId, threads, onFatal),
        new BackupScheduleService(
            backups.schedules(), verifier, meta::hasLease, clusterId, threads, onFatal));
  }

  private HistoryService openHistoryService(
      BreakStore breaks, FencedMetaStore meta, PdService.Threads threads) {
    long clusterId = dependencies.membership().clusterId();
    return new HistoryService(breaks, meta::hasLease, clusterId, threads, dependencies.onFatal());
  }

  private FenceService openFenceService(
      FenceStore fences, FencedMetaStore meta, PdService.Threads threads) {
    long clusterId = dependencies.membership().clusterId();
    return new FenceService(fences, meta::hasLease, clusterId, threads, dependencies.onFatal());
  }

  private static GcWorker scheduleGc(Loop timer, GcWorker controller, ClientGcWorker clientGc) {
    scheduleRepeating(timer, TICK, controller::tick);
    scheduleRepeating(timer, TICK, clientGc::tick);
    return controller;
  }

  private static RecoveryHold scheduleReminder(Loop timer, RecoveryHold hold) {
    scheduleRepeating(timer, HOLD_REMINDER, hold::remind);
    return hold;
  }

  private void scheduleStatistics(Loop timer, GroupUsage usage, HttpApi http) {
    groupUsage = usage;
    scheduleRepeating(timer, STATISTICS_INTERVAL, usage::save);
    scheduleRepeating(timer, STATISTICS_INTERVAL, http::recordHotRegions);
  }

  private List<PdExtension.Term> startExtensions(
      Clock clock,
      PlacementDriver driver,
      MembershipService membershipService,
      GcStateManager gc,
      Backups backups,
      EtcdRuntime etcd,
      FenceStore fences) {
    var state =
        new LeaderState(
            clock,
            driver,
            dependencies.config().health(),
            membershipService::isAlive,
            gc,
            backups.logTasks(),
            dependencies.probes().peerLogReader(),
            new BlockingEtcd(etcd.store())::list,
            fences::current,
            () -> backups.schedules().status().toJson(),
            dependencies.shed()::sample);
    return dependencies.extensions().stream().map(extension -> extension.startTerm(state)).toList();
  }

  private void scheduleDriver(
      Loop timer, PdService service, PlacementDriver driver, MembershipService membershipService) {
    scheduleRepeating(timer, TICK, () -> tick(service, driver, membershipService, timer));
    scheduleRepeating(
        timer, dependencies.config().health().interval(), () -> probeStores(driver, timer));
    scheduleRepeating(
        timer, FAST_TICK, () -> service.heartbeats().send(driver.continueScheduling()));
  }

  private FaultToleranceMonitor openFaultTolerance(
      PlacementDriver driver, MembershipService membershipService) {
    var monitor =
        new FaultToleranceMonitor(
            dependencies.env().clock(),
            driver,
            dependencies.config().health(),
            dependencies.membership(),
            membershipService::isAlive);
    faultTolerance = monitor;
    return monitor;
  }

  private HttpApi openHttpApi(
      MembershipService membershipService,
      FormatCoordinator formats,
      PlacementDriver driver,
      PdService service) {
    var json =
        new ApiJson(
            dependencies.membership(),
            driver,
            dependencies.env().clock(),
            PdServer.VERSION,
            openFaultTolerance(driver, membershipService));
    return new HttpApi(
        membershipService,
        formats,
        driver,
        json,
        dependencies.commitPool(),
        dependencies.slowQueryPool(),
        service.heartbeats()::send);
  }

  private ExpiredLockResolver scheduleBackups(
      Loop timer, Backups backups, PlacementDriver driver, TsoAllocator oracle) {
    var tasks = backups.logTasks();
    var lockResolver =
        new ExpiredLockResolver(
            dependencies.env().loops(),
            dependencies.probes().lockResolverClient(driver),
            tasks::task,
            () -> oracle.next(1),
            this::onFailure);
    scheduleRepeating(timer, TICK, tasks::tick);
    scheduleRepeating(timer, TICK, backups.schedules()::tick);
    scheduleRepeating(timer, TICK, lockResolver::tick);
    scheduleRepeating(timer, TICK, () -> tasks.setDamagedTxns(lockResolver.damagedTxns()));
    return lockResolver;
  }

  /// The first leader chooses the cluster id; every leader records it in its data directory.
  private void initClusterId(LeaderTerm leaderTerm) {
    var membership = dependencies.membership();
    if (membership.clusterId() == 0) {
      long id = Math.max(1, dependencies.env().random().nextLong() & ID_MASK);
      leaderTerm.apply(new MetaBatch().put(MetaKeys.CLUSTER_ID, id));
    }
    dependencies
        .directory()
        .bindToCluster(
            membership.clusterId(),
            MetaNumberCodec.read(leaderTerm, MetaKeys.REPLACED_CLUSTER_ID, 0));
  }

  private void logReady(LeaderTerm leaderTerm) {
    log.atInfo()
        .addKeyValue("cluster", Long.toUnsignedString(dependencies.membership().clusterId()))
        .addKeyValue("term", leaderTerm.term())
        .addKeyValue("client_url", dependencies.self().clientUrls().getFirst())
        .log("PD leader is ready to serve");
  }

  private GcStateManager openGc(
      MetaStore meta, TsoClock clock, KeyspaceManager keyspaces, EtcdRuntime etcd) {
    var gate = new StoredFormatLevels(meta);
    var keys = new EtcdGcKeys(etcd.store());
    try {
      var opened = new GcStateManager(meta, clock, keyspaces, gate, keys);
      gcStates = opened;
      return opened;
    } catch (CairnException e) {
      etcd.close();
      throw e;
    }
  }

  private GcWorker.Dependencies gcDependencies(
      PlacementDriver driver, GcStateManager safePoints, TsoAllocator oracle) {
    return new GcWorker.Dependencies(
        dependencies.env().clock(),
        dependencies.env().loops(),
        safePoints,
        dependencies.probes().lockResolverClient(driver),
        () -> driver.withCoordinator(scheduling -> scheduling.settings().schedule().gcLifeTime()),
        () -> oracle.next(1),
        this::onFailure);
  }

  private PlacementDriver openDriver(MetaStore meta, Clock clock, IdAllocator ids) {
    var config = dependencies.config();
    var members = dependencies.membership().allMembers().stream().map(Member::id).toList();
    var _ =
        MemberSettings.recordAndCompare(
            meta, dependencies.self().id(), members, config.schedule(), config.replication());
    return new PlacementDriver(meta, clock, ids, config.schedule(), config.replication());
  }

  private FormatCoordinator openFormats(MetaStore meta, PlacementDriver driver) {
    return new FormatCoordinator(
        meta,
        () -> ClusterNode.of(dependencies.membership().allMembers(), driver.stores()),
        dependencies.self().id(),
        dependencies.directory());
  }

  private void tick(
      PdService service, PlacementDriver driver, MembershipService membershipService, Loop timer) {
    service.heartbeats().send(driver.tick());
    driver.save();
    dependencies
        .memberInfoFetcher()
        .fetchMembers(reported -> timer.execute(() -> membershipService.updateLocation(reported)));
    membershipService.tick(Places.membersInLeaderZone(driver, dependencies.membership()));
  }

  private void tickFormats(FormatCoordinator formats) {
    formats.tick();
    dependencies.memberInfoFetcher().fetchFormats(formats);
  }

  private void probeStores(PlacementDriver driver, Loop timer) {
    var config = dependencies.config().health();
    var stores = driver.healthCheckTargets();
    dependencies
        .probes()
        .probe(
            stores,
            config.timeout(),
            responded ->
                timer.execute(() -> {
                  driver.recordHealthCheck(stores.keySet(), responded, config);
                  stores.forEach((store, address) -> {
                    if (responded.contains(store) && driver.reportedFormat(store) == null) {
                      probeRawFormat(driver, store, address);
                    }
                  });
                }));
  }

  private void probeRawFormat(PlacementDriver driver, long store, String address) {
    dependencies
        .probes()
        .rawFormatProber()
        .probe(
            store,
            address,
            dependencies.config().health().timeout(),
            format -> driver.reportSettings(store, new StoreSettings(format, 0)));
  }

  private MembershipService openMembershipService(LeaderTerm leaderTerm) {
    var self = dependencies.self();
    var membershipService =
        new MembershipService(leaderTerm, dependencies.membership(), dependencies.env().random());
    membershipService.recordFirstClusterId();
    membershipService.updateAttributes(self);
    if (dependencies.memberInfoFetcher().isSelfLocated()) {
      dependencies.memberInfoFetcher().fetchMembers(membershipService::updateLocation);
    } else if (membershipService.isPeerUrlTaken(self.id(), self.peerUrls())) {
      log.atWarn()
          .addKeyValue("peer_urls", self.peerUrls())
          .log(
              "--advertise-peer-urls is in use by another member; this member keeps its previous"
                  + " peer URL until it is restarted with a unique one");
    } else if (!self.peerUrls().isEmpty()) {
      membershipService.updatePeerUrls(self.id(), self.peerUrls());
    }
    return membershipService;
  }

  private static void scheduleRepeating(Loop loop, Duration interval, Runnable work) {
    loop.execute(() -> {
      work.run();
      loop.schedule(interval, () -> scheduleRepeating(loop, interval, work));
    });
  }

  /// Losing leadership is not fatal, whichever thread notices it first.
  private void onFailure(Throwable thrown) {
    if (thrown instanceof CairnException failure && failure.code() == ErrorCode.PD_NOT_LEADING) {
      log.atInfo()
          .addKeyValue("reason", failure.getMessage())
          .log("leader task aborted: leadership lost");
    } else {
      dependencies.onFatal().accept(thrown);
    }
  }

  @Override
  public synchronized void onStepDown() {
    currentTerm = null;
    if (running != null) {
      log.atInfo().log("PD leader stepped down");
    }
    stopServices();
  }

  private void stopServices() {
    dependencies.port().serveAsFollower();
    dependencies.extensions().forEach(PdExtension::stopTerm);
    currentDriver = null;
    tsoAllocator = null;
    gcStates = null;
    logBackupTasks = null;
    backupSchedules = null;
    groupUsage = null;
    faultTolerance = null;
    var stopping = running;
    running = null;
    if (stopping != null) {
      stopping.gcController().close();
      stopping.clientGc().close();
      stopping.lockResolver().close();
      stopping.service().heartbeats().close();
      stopping.etcd().close();
      stopping.loops().forEach(Loop::close);
      stopping.service().close();
      stopping.meta().fence();
    }
  }
}
