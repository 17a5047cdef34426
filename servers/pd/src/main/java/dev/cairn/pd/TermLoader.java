package dev.cairn.pd;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.api.admission.MethodLimitRegistry;
import dev.cairn.pd.api.admission.ShedQueries;
import dev.cairn.pd.api.grpc.ClientPort;
import dev.cairn.pd.api.grpc.HeartbeatStreams;
import dev.cairn.pd.api.grpc.KeyspaceService;
import dev.cairn.pd.api.grpc.PdService;
import dev.cairn.pd.api.grpc.RpcDispatcher;
import dev.cairn.pd.api.grpc.etcd.EtcdServices;
import dev.cairn.pd.api.http.ApiJson;
import dev.cairn.pd.api.http.HttpApi;
import dev.cairn.pd.config.MemberSettings;
import dev.cairn.pd.extension.LeaderCore;
import dev.cairn.pd.metadata.format.ClusterNode;
import dev.cairn.pd.metadata.format.FormatCoordinator;
import dev.cairn.pd.metadata.format.StoredFormatLevels;
import dev.cairn.pd.metadata.kv.DefinitionQuota;
import dev.cairn.pd.metadata.kv.FencedMetaStore;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.membership.MembershipService;
import dev.cairn.pd.metadata.raft.LeaderTerm;
import dev.cairn.pd.metadata.recovery.RecoveryHold;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.etcd.EtcdQuota;
import dev.cairn.pd.service.etcd.EtcdStore;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import dev.cairn.pd.service.safepoint.EtcdGcKeys;
import dev.cairn.pd.service.safepoint.GcStateManager;
import dev.cairn.pd.service.tso.ExternalTimestamp;
import dev.cairn.pd.service.tso.TsoAllocator;
import dev.cairn.pd.service.tso.TsoClock;
import dev.cairn.pd.tolerance.FaultToleranceMonitor;
import java.time.Duration;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Builds the leader's services from the metadata, and adds them to a term. Timestamps are served
/// first, because loading the Regions takes long in a large cluster.
///
/// @param onFailure stops PD, unless the failure only says that the term has ended
record TermLoader(
    PdLeaderServices.Dependencies dependencies,
    LeaderTerm leaderTerm,
    RunningTerm term,
    Consumer<Throwable> onFailure) {
  private static final Logger log = LoggerFactory.getLogger(PdLeaderServices.class);
  private static final Duration HOT_REGIONS_INTERVAL = Duration.ofSeconds(30);
  private static final Duration HOLD_REMINDER = Duration.ofMinutes(10);
  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  /// Returns when the leader serves. After a failure, the term has what must be closed.
  RecoveryHold start(MembershipService members) {
    var meta = new FencedMetaStore(leaderTerm, leaderTerm::hasLease);
    term.onStop(meta::fence);
    var oracle = serveTimestamps(meta);
    var timer = dependencies.env().loops().open("pd-timer", onFailure);
    term.onStop(timer::close);
    var ids = new IdAllocator(meta);
    var core = openCore(meta, oracle, ids, members);

    dependencies.extensions().forEach(extension -> extension.startTerm(core, term));

    var formats = openFormats(meta, core.driver());
    var heartbeats = addGrpcApi(core, ids, formats);
    addHttpApi(core, formats, heartbeats);
    new LeaderTasks(dependencies, core, formats, heartbeats, timer).addTo(term);
    var hold = new RecoveryHold(meta, core.driver(), core.safePoints());
    term.every(HOLD_REMINDER, hold::remind);
    term.start(timer);
    return hold;
  }

  private TsoAllocator serveTimestamps(FencedMetaStore meta) {
    var window = dependencies.config().tsoSaveInterval();
    GcStateManager.inheritTime(meta, window);
    var oracle = new TsoAllocator(meta, dependencies.env().clock(), window, meta::hasLease);
    oracle.updateBoundIfNeeded();
    dependencies.port().serveTimestamps(oracle, dependencies.threads(), dependencies.onFatal());
    log.atInfo().addKeyValue("term", leaderTerm.term()).log("PD leader is serving timestamps");
    term.publish(TsoClock.class, oracle.clock());
    return term.publish(TsoAllocator.class, oracle);
  }

  private LeaderCore openCore(
      FencedMetaStore meta, TsoAllocator oracle, IdAllocator ids, MembershipService members) {
    var env = dependencies.env();
    var definitions = new DefinitionQuota(meta, HEAP_BYTES);
    var driver = term.publish(PlacementDriver.class, openDriver(definitions, oracle.clock(), ids));
    var keyspaces = new KeyspaceManager(definitions, env.clock());
    var etcd = openEtcd(meta);
    var safePoints =
        new GcStateManager(
            meta, oracle.clock(), keyspaces, new StoredFormatLevels(meta), new EtcdGcKeys(etcd));
    term.publish(GcStateManager.class, safePoints);
    term.publish(ShedQueries.class, dependencies.shed());
    var dispatcher =
        new RpcDispatcher(
            dependencies.membership().clusterId(),
            driver::isBootstrapped,
            dependencies.threads(),
            dependencies.onFatal());
    return new LeaderCore(
        env,
        meta,
        oracle,
        driver,
        keyspaces,
        safePoints,
        etcd,
        members,
        dispatcher,
        dependencies.probes(),
        onFailure);
  }

  private PlacementDriver openDriver(MetaStore meta, Clock clock, IdAllocator ids) {
    var config = dependencies.config();
    var members = dependencies.membership().allMembers().stream().map(Member::id).toList();
    var _ =
        MemberSettings.recordAndCompare(
            meta, dependencies.self().id(), members, config.schedule(), config.replication());
    return new PlacementDriver(meta, clock, ids, config.schedule(), config.replication());
  }

  private EtcdStore openEtcd(FencedMetaStore meta) {
    var env = dependencies.env();
    var loop = env.loops().open("pd-etcd", onFailure);
    term.onStop(loop::close);
    var header = EtcdServices.header(dependencies.membership(), leaderTerm.term());
    var parts =
        new EtcdStore.Dependencies(
            env.clock(), env.random(), loop, header, meta::hasLease, EtcdQuota.spaceOf(HEAP_BYTES));
    var etcd = new EtcdStore(meta, parts, onFailure::accept);
    term.onStop(etcd::close);
    return etcd;
  }

  private FormatCoordinator openFormats(MetaStore meta, PlacementDriver driver) {
    return new FormatCoordinator(
        meta,
        () -> ClusterNode.of(dependencies.membership().allMembers(), driver.stores()),
        dependencies.self().id(),
        dependencies.directory());
  }

  private HeartbeatStreams addGrpcApi(LeaderCore core, IdAllocator ids, FormatCoordinator formats) {
    var membership = dependencies.membership();
    var components =
        new PdService.Components(
            core.env().clock(),
            membership,
            core.driver(),
            core.oracle(),
            new ExternalTimestamp(core.meta()),
            ids,
            core.keyspaces(),
            formats,
            term.listeners(),
            core.etcd(),
            PdServer.VERSION);
    var jobLoop = core.env().loops().open("pd-region-jobs", onFailure);
    var service = new PdService(components, core.dispatcher(), jobLoop);
    term.onStop(() -> {
      service.heartbeats().close();
      jobLoop.close();
      service.close();
    });
    term.addPdService(service);
    term.addService(new KeyspaceService(core.dispatcher(), service, components, jobLoop));
    EtcdServices.of(core::etcd, membership, core.members(), dependencies.threads().commitPool())
        .all()
        .forEach(term::addService);
    return service.heartbeats();
  }

  private void addHttpApi(LeaderCore core, FormatCoordinator formats, HeartbeatStreams heartbeats) {
    var clock = core.env().clock();
    var driver = core.driver();
    var membership = dependencies.membership();
    var tolerance =
        new FaultToleranceMonitor(
            clock,
            driver,
            dependencies.config().healthCheck(),
            membership,
            core.members()::isAlive);
    term.publish(FaultToleranceMonitor.class, tolerance);
    var json = new ApiJson(membership, driver, clock, PdServer.VERSION, tolerance);
    var threads = dependencies.threads();
    var http =
        new HttpApi(
            core.members(),
            formats,
            driver,
            json,
            threads.commitPool(),
            threads.slowQueryPool(),
            heartbeats::send);
    var limits = new MethodLimitRegistry(core.meta(), clock, ClientPort.methods());
    term.publish(MethodLimitRegistry.class, limits);
    term.addPages(server ->
        http.registerRoutes(server, limits, core.keyspaces(), core.oracle(), term.routes()));
    term.every(HOT_REGIONS_INTERVAL, http::recordHotRegions);
  }
}
