package dev.cairn.pd;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.admission.MethodLimits;
import dev.cairn.pd.collection.Keeper;
import dev.cairn.pd.driver.Driver;
import dev.cairn.pd.format.ClusterNode;
import dev.cairn.pd.format.FormatCoordinator;
import dev.cairn.pd.format.StoredFormatLevels;
import dev.cairn.pd.grpc.ClientPort;
import dev.cairn.pd.grpc.Introductions;
import dev.cairn.pd.grpc.KeyspaceService;
import dev.cairn.pd.grpc.PdService;
import dev.cairn.pd.grpc.StoreProbes;
import dev.cairn.pd.grpc.etcd.EtcdServices;
import dev.cairn.pd.http.HttpApi;
import dev.cairn.pd.http.Shapes;
import dev.cairn.pd.keyspace.Keyspaces;
import dev.cairn.pd.member.Member;
import dev.cairn.pd.member.Membership;
import dev.cairn.pd.meta.IdAllocator;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaKeys;
import dev.cairn.pd.replica.Office;
import dev.cairn.pd.replica.Tenure;
import dev.cairn.pd.roster.Roster;
import dev.cairn.pd.safepoint.GcState;
import dev.cairn.pd.safepoint.GcStates;
import dev.cairn.pd.tso.ExternalTimestamp;
import dev.cairn.pd.tso.TimestampOracle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts and stops the services that run only on the PD leader. [#open] builds them from the
/// metadata at the start of each term; they are discarded when the term ends.
///
/// Thread: the replica's leadership loop.
final class PdOffice implements Office {
  private static final Logger log = LoggerFactory.getLogger(PdOffice.class);
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final Duration HURRY = Duration.ofMillis(100);
  private static final Duration TSO_TICK = Duration.ofMillis(500);
  private static final long ID_MASK = Long.MAX_VALUE;

  private final Parts parts;
  private final CompletableFuture<Void> begun = new CompletableFuture<>();
  private @Nullable Open open;

  /// Non-null while this member is the leader; read by other threads.
  private volatile @Nullable Driver driving;

  private volatile @Nullable GcStates gcStates;

  /// The objects that outlive a term.
  ///
  /// @param self this member, with its current URLs
  /// @param introductions fetches the other members' names, client URLs and format levels
  /// @param durable runs requests that wait for a metadata commit
  /// @param questions runs slow queries
  /// @param onFatal receives failures that must stop PD
  record Parts(
      Env env,
      PdConfig config,
      Membership membership,
      Member self,
      ClientPort port,
      Introductions introductions,
      StoreProbes probes,
      DataDirectory directory,
      Loops.Pool durable,
      Loops.Pool questions,
      Consumer<Throwable> onFatal) {}

  private record Open(PdService service, EtcdRoom etcd, Keeper keeper, List<Loop> loops) {}

  PdOffice(Parts parts) {
    this.parts = parts;
  }

  @Override
  public void begin(Tenure tenure) {
    try {
      open = open(tenure);
      begun.complete(null);
    } catch (CairnException e) {
      ended(e);
    }
  }

  /// Completes when this member first serves as leader.
  CompletableFuture<Void> begun() {
    return begun;
  }

  /// The scheduling driver, or null unless this member is the leader. Any thread.
  @Nullable Driver driver() {
    return driving;
  }

  /// The state of every GC scope; empty unless this member is the leader. Any thread.
  List<GcState> gcStates() {
    var current = gcStates;
    return current == null ? List.of() : current.recentStates();
  }

  private Open open(Tenure tenure) {
    var env = parts.env();
    var config = parts.config();
    var membership = parts.membership();
    if (membership.clusterId() == 0) {
      long id = Math.max(1, env.dice().nextLong() & ID_MASK);
      tenure.apply(new MetaBatch().put(MetaKeys.CLUSTER_ID, id));
    }
    parts.directory().claim(membership.clusterId());
    var roster = openRoster(tenure);

    var ids = new IdAllocator(tenure);
    var oracle = new TimestampOracle(tenure, env.clock(), config.tsoWindow(), tenure::holds);
    oracle.keepAhead();
    var threads = new PdService.Threads(parts.durable(), parts.questions());
    parts.port().serveTimestamps(oracle, threads, parts.onFatal());
    log.atInfo().addKeyValue("term", tenure.term()).log("PD leader is serving timestamps");
    var driver = new Driver(tenure, env.clock(), ids, config.schedule(), config.replication());
    driving = driver;
    var formats = openFormats(tenure, driver);
    var keyspaces = new Keyspaces(tenure, env.clock());
    var etcd = EtcdRoom.open(env, tenure, membership, this::ended);
    var gc = openGc(tenure, keyspaces, etcd);

    var patient = env.loops().open("pd-region-jobs", this::ended);
    var rooms =
        new PdService.Rooms(
            env.clock(),
            membership,
            driver,
            oracle,
            new ExternalTimestamp(tenure),
            ids,
            gc,
            formats,
            PdServer.VERSION);
    var service = new PdService(rooms, threads, patient, parts.onFatal());
    var shapes = new Shapes(membership, driver, env.clock(), PdServer.VERSION);
    var http =
        new HttpApi(
            roster,
            formats,
            driver,
            shapes,
            parts.durable(),
            parts.questions(),
            service.heartbeats()::send);
    var others =
        new ArrayList<>(
            EtcdServices.of(etcd::revisions, membership, roster, parts.durable()).all());
    others.add(new KeyspaceService(keyspaces, service, rooms, threads, patient, parts.onFatal()));
    var limits = new MethodLimits(tenure, env.clock(), ClientPort.methods());
    var port = parts.port();
    port.serve(
        service, limits, others, server -> http.routes(server, limits, keyspaces, gc, oracle));

    var timer = env.loops().open("pd-timer", this::ended);
    every(timer, TICK, () -> tick(service, driver, roster, timer));
    every(timer, config.health().interval(), () -> lookAtStores(driver, timer));
    every(timer, HURRY, () -> service.heartbeats().send(driver.hurry()));
    every(timer, TICK, () -> tickFormats(formats));
    every(timer, TSO_TICK, oracle::keepAhead);
    var keeper = openKeeper(driver, gc, oracle);
    every(timer, TICK, keeper::tick);
    log.atInfo()
        .addKeyValue("cluster", Long.toUnsignedString(membership.clusterId()))
        .addKeyValue("term", tenure.term())
        .addKeyValue("client_url", parts.self().clientUrls().getFirst())
        .log("PD leader is ready to serve");
    return new Open(service, etcd, keeper, List.of(patient, timer));
  }

  private GcStates openGc(Tenure tenure, Keyspaces keyspaces, EtcdRoom etcd) {
    var gate = new StoredFormatLevels(tenure);
    var keys = new EtcdGcKeys(etcd.revisions());
    try {
      var opened = new GcStates(tenure, parts.env().clock(), keyspaces, gate, keys);
      gcStates = opened;
      return opened;
    } catch (CairnException e) {
      etcd.close();
      throw e;
    }
  }

  private Keeper openKeeper(Driver driver, GcStates safePoints, TimestampOracle oracle) {
    return new Keeper(
        new Keeper.Parts(
            parts.env().clock(),
            parts.env().loops(),
            safePoints,
            parts.probes().leaders(driver),
            () -> driver.scheduling(one -> one.settings().schedule().gcLifeTime()),
            () -> oracle.next(1).value(),
            this::ended));
  }

  private FormatCoordinator openFormats(Tenure tenure, Driver driver) {
    return new FormatCoordinator(
        tenure,
        () -> ClusterNode.of(parts.membership().everybody(), driver.stores()),
        parts.self().id(),
        parts.directory());
  }

  private void tick(PdService service, Driver driver, Roster roster, Loop timer) {
    service.heartbeats().send(driver.tick());
    driver.save();
    driver.tendRescue();
    parts.introductions().ask(told -> timer.execute(() -> roster.introduce(told)));
    roster.tick();
  }

  private void tickFormats(FormatCoordinator formats) {
    formats.tick();
    parts.introductions().askFormats(formats);
  }

  private void lookAtStores(Driver driver, Loop timer) {
    var config = parts.config().health();
    var stores = driver.storesToLookAt();
    parts
        .probes()
        .ask(
            stores,
            config.timeout(),
            answered -> timer.execute(() -> driver.looked(stores.keySet(), answered, config)));
  }

  private Roster openRoster(Tenure tenure) {
    var self = parts.self();
    var roster = new Roster(tenure, parts.membership(), parts.env().dice());
    roster.introduce(self);
    if (roster.isTaken(self.id(), self.peerUrls())) {
      log.atWarn()
          .addKeyValue("peer_urls", self.peerUrls())
          .log(
              "--advertise-peer-urls is in use by another member; this member keeps its previous"
                  + " peer URL until it is restarted with a unique one");
    } else if (!self.peerUrls().isEmpty()) {
      roster.move(self.id(), self.peerUrls());
    }
    return roster;
  }

  private static void every(Loop loop, Duration interval, Runnable work) {
    loop.execute(() -> {
      work.run();
      loop.schedule(interval, () -> every(loop, interval, work));
    });
  }

  /// Losing leadership is not fatal, whichever thread notices it first.
  private void ended(Throwable thrown) {
    if (thrown instanceof CairnException known && known.code() == ErrorCode.PD_NOT_LEADING) {
      log.atInfo()
          .addKeyValue("reason", known.getMessage())
          .log("leader task aborted: leadership lost");
    } else {
      parts.onFatal().accept(thrown);
    }
  }

  @Override
  public void end() {
    parts.port().serveAsFollower();
    driving = null;
    gcStates = null;
    var over = open;
    open = null;
    if (over != null) {
      over.keeper().close();
      over.service().heartbeats().close();
      over.etcd().close();
      over.loops().forEach(Loop::close);
      over.service().close();
      log.atInfo().log("PD leader stepped down");
    }
  }
}
