package dev.cairn.pd;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.WatchedLoops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.format.MemberFormat;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import dev.cairn.net.channel.HostPort;
import dev.cairn.net.debug.DebugRoutes;
import dev.cairn.net.placement.BackgroundMarker;
import dev.cairn.net.ready.Readiness;
import dev.cairn.net.ready.ReadyMetrics;
import dev.cairn.net.ready.ReadyRoutes;
import dev.cairn.net.status.RuntimeMetrics;
import dev.cairn.net.status.StatusRoute;
import dev.cairn.net.status.StatusRoutes;
import dev.cairn.net.tls.Tls;
import dev.cairn.pd.admission.LongQuestions;
import dev.cairn.pd.driver.Driver;
import dev.cairn.pd.format.StoredFormatLevels;
import dev.cairn.pd.grpc.CallTimes;
import dev.cairn.pd.grpc.ClientPort;
import dev.cairn.pd.grpc.Introductions;
import dev.cairn.pd.grpc.Pages;
import dev.cairn.pd.grpc.PeerLinks;
import dev.cairn.pd.grpc.StoreProbes;
import dev.cairn.pd.http.JoinCall;
import dev.cairn.pd.member.Member;
import dev.cairn.pd.member.Membership;
import dev.cairn.pd.meta.EngineView;
import dev.cairn.pd.meta.MetaKeys;
import dev.cairn.pd.meta.MetaNumbers;
import dev.cairn.pd.metrics.GcMetrics;
import dev.cairn.pd.metrics.PdMetrics;
import dev.cairn.pd.ready.PdChecks;
import dev.cairn.pd.replica.Identity;
import dev.cairn.pd.replica.Replica;
import dev.cairn.pd.replica.ReplicaPace;
import dev.cairn.pd.safepoint.GcState;
import dev.cairn.pd.tls.PdTls;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running PD member. [#start] opens its data directory, its metadata replica and its ports, in
/// that order. The leader-only services are in [PdOffice]. Thread-safe.
public final class PdServer implements AutoCloseable {
  /// The version reported for PD and the cluster; TiKV clients enable features based on it.
  public static final String VERSION = "8.5.0";

  private static final Logger log = LoggerFactory.getLogger(PdServer.class);

  private static final int DURABLE_THREADS = 2;
  private static final int DURABLE_QUEUE_MAX = 4096;
  private static final long LOG_SEGMENT_BYTES = 16 << 20;

  private final Membership membership;
  private final Replica replica;
  private final ClientPort port;
  private final ClientUrl advertised;
  private final Opened opened;
  private final CompletableFuture<Void> failure;
  private final AtomicBoolean closed = new AtomicBoolean();

  private PdServer(
      Membership membership,
      Replica replica,
      ClientPort port,
      ClientUrl advertised,
      Opened opened,
      CompletableFuture<Void> failure) {
    this.membership = membership;
    this.replica = replica;
    this.port = port;
    this.advertised = advertised;
    this.opened = opened;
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
  public static PdServer start(Env env, PdConfig config, List<StatusRoute> more) {
    var opened = new Opened();
    boolean started = false;
    try {
      var server = start(env, config, more, opened);
      started = true;
      return server;
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.DISK_FAILED, "data directory " + config.dataDir() + ": " + e.getMessage(), e);
    } finally {
      if (!started) {
        opened.close();
      }
    }
  }

  private static PdServer start(
      Env unwatched, PdConfig config, List<StatusRoute> more, Opened opened) throws IOException {
    var threads = new WatchedLoops(unwatched.loops(), unwatched.clock());
    var env = new Env(unwatched.clock(), unwatched.dice(), unwatched.disk(), threads);
    var listen = ClientUrl.parse("--client-urls", config.clientUrl());
    var advertised = advertised(listen, config);
    var failure = new CompletableFuture<Void>();
    Consumer<Throwable> onFatal = thrown -> failed(failure, thrown);
    var tls = openTls(env, config, onFatal, opened);

    var directory = DataDirectory.open(env.disk(), config.dataDir());
    opened.add(directory::close);
    var durable = env.loops().pool("pd-durable", DURABLE_THREADS, DURABLE_QUEUE_MAX, onFatal);
    opened.add(durable::close);
    var questions = LongQuestions.open(env.loops(), env.clock(), onFatal);
    opened.add(questions::close);
    var copy = openCopy(env, config, tls, directory, onFatal, opened);
    var membership = copy.membership();
    var leading = new AtomicReference<@Nullable PdOffice>();
    var looks =
        new PdChecks.Parts(
            () -> reason(failure),
            copy.replica()::leader,
            copy.replica()::lag,
            () -> knowsRegions(leading.get()),
            threads);
    var readiness = Readiness.open(unwatched, "pd-ready", PdChecks.of(looks), onFatal);
    opened.add(readiness::close);
    var place = new HostPort(listen.socketHost(), listen.port());
    var answering = new Pages.Answering(questions, env.loops(), tls.tls());
    var metrics = new PrometheusRegistry();
    var pages = pages(() -> reason(failure), readiness, leading::get, answering, metrics);
    var times = new CallTimes(metrics, env.clock());
    var port =
        ClientPort.open(place, membership, pages.with(more), tls, VERSION, times, env.clock());
    opened.add(port::close);
    var reached = advertised.at(port.number());
    var before = membership.self();
    var self =
        before
            .withClientUrls(List.of(reached.toString()))
            .withPeerUrls(newPeerUrls(before, config.peers()));
    servePeers(env, copy, self, directory, onFatal, opened);
    var probes = new StoreProbes(env, tls.tls());
    opened.add(probes::close);
    var office =
        new PdOffice(
            new PdOffice.Parts(
                env,
                config,
                membership,
                self,
                port,
                new Introductions(copy.links(), membership),
                probes,
                directory,
                durable,
                questions,
                onFatal));
    opened.add(copy.replica()::retire);
    copy.replica().start(office);
    leading.set(office);
    var _ = failure.whenComplete((_, _) -> port.refuseHealth());
    tell(config, reached, membership);
    if (membership.everybody().size() == 1) {
      awaitFirst(office, failure);
    }
    return new PdServer(membership, copy.replica(), port, reached, opened, failure);
  }

  /// The leader asks every second for this member's format levels. Each time, the member compares
  /// its directory with the required level in its own copy of the metadata.
  private static void servePeers(
      Env env,
      Copy copy,
      Member self,
      DataDirectory directory,
      Consumer<Throwable> onFatal,
      Opened opened)
      throws IOException {
    var marker = new BackgroundMarker(directory, env.loops(), onFatal);
    opened.add(marker::close);
    var levels = new StoredFormatLevels(copy.replica().view());
    Supplier<MemberFormat> format =
        () -> {
          marker.require(levels.required());
          return MemberFormat.of(directory);
        };
    copy.links().serve(copy.replica().inbound(), self, format, onFatal);
  }

  private static PdTls openTls(
      Env env, PdConfig config, Consumer<Throwable> onFatal, Opened opened) {
    var tls = Tls.open(config.tls(), env, onFatal);
    opened.add(tls::close);
    var secured = new PdTls(tls);
    opened.add(secured::close);
    return secured;
  }

  private static void tell(PdConfig config, ClientUrl advertised, Membership membership) {
    log.atInfo()
        .addKeyValue("name", config.name())
        .addKeyValue("client_url", advertised)
        .addKeyValue("members", membership.members().size())
        .addKeyValue("data_dir", config.dataDir())
        .log("PD started");
  }

  /// False only before startup, or on a leader that lacks heartbeats from most Regions.
  private static boolean knowsRegions(@Nullable PdOffice office) {
    var driver = driver(office);
    return office != null && (driver == null || driver.knowsRegions());
  }

  private static List<GcState> gcStates(@Nullable PdOffice office) {
    return office == null ? List.of() : office.gcStates();
  }

  private static @Nullable Driver driver(@Nullable PdOffice office) {
    return office == null ? null : office.driver();
  }

  private static @Nullable Throwable reason(CompletableFuture<Void> failure) {
    return failure.isCompletedExceptionally() ? failure.exceptionNow() : null;
  }

  private static List<String> whyNotAlive(@Nullable Throwable stopped) {
    return stopped == null ? List.of() : List.of("PD has stopped: " + stopped);
  }

  private static Pages pages(
      Supplier<@Nullable Throwable> stopped,
      Readiness readiness,
      Supplier<@Nullable PdOffice> office,
      Pages.Answering answering,
      PrometheusRegistry metrics) {
    RuntimeMetrics.register(metrics);
    ReadyMetrics.register(metrics, readiness);
    GcMetrics.register(metrics, () -> gcStates(office.get()), () -> driver(office.get()));
    PdMetrics.register(metrics, () -> driver(office.get()));
    var known = new ArrayList<>(ReadyRoutes.of(readiness));
    known.add(StatusRoutes.live(() -> whyNotAlive(stopped.get())));
    var gathered = new ArrayList<>(DebugRoutes.all());
    gathered.add(StatusRoutes.metrics(metrics));
    return new Pages(known, gathered, answering);
  }

  /// The peer URLs to record for this member, or none to keep the recorded ones. The listen URL
  /// never replaces a recorded URL, as other members may not be able to reach it.
  private static List<String> newPeerUrls(Member known, PdPeers peers) {
    boolean isNews =
        !peers.advertiseUrl().isEmpty() || (known.peerUrls().isEmpty() && !peers.url().isEmpty());
    return isNews ? List.of(peers.address()) : List.of();
  }

  /// This member's metadata replica and its connections to the other members.
  private record Copy(Replica replica, PeerLinks links, Membership membership) {}

  private static Copy openCopy(
      Env env,
      PdConfig config,
      PdTls tls,
      DataDirectory directory,
      Consumer<Throwable> onFatal,
      Opened opened)
      throws IOException {
    var engine = RocksEngine.open(directory.engine(), RocksOptions.unwalled());
    opened.add(engine::close);
    var segments = SegmentRaftLogConfig.defaults().withSegmentBytes(LOG_SEGMENT_BYTES);
    var raftLog = SegmentRaftLog.open(env.disk(), directory.raftLog(), segments);
    opened.add(raftLog::close);
    var identity = identity(env, config, tls, engine, raftLog, directory);
    var snapshots = directory.snapshots();
    // The stored membership takes precedence over --initial-cluster.
    var known = new Membership(new EngineView(engine), identity.self(), () -> 0);
    boolean alone = known.everybody().size() == 1;
    var listen = alone && config.peers().url().isEmpty() ? null : config.peers().listen();
    var links = PeerLinks.open(env, known, tls, listen, snapshots.resolve("receive"));
    opened.add(links::close);
    var parts = new Replica.Parts(env, engine, raftLog, links.transport(), snapshots, onFatal);
    var replica = new Replica(parts, identity, ReplicaPace.DEFAULT);
    opened.add(replica::close);
    var membership = new Membership(replica.view(), identity.self(), replica::leader);
    return new Copy(replica, links, membership);
  }

  private static Identity identity(
      Env env,
      PdConfig config,
      PdTls tls,
      Engine engine,
      RaftLog raftLog,
      DataDirectory directory) {
    var joined = config.peers().joined();
    if (joined.isEmpty()) {
      return config.peers().founding(config.name()).open(engine, raftLog, env.disk());
    }
    var call = new JoinCall(joined, tls);
    var known = Identity.read(engine, config.name());
    if (known != null) {
      checkCluster(MetaNumbers.read(new EngineView(engine), MetaKeys.CLUSTER_ID, 0), call);
      return known;
    }
    var self = ClientUrl.parse("--client-urls", config.clientUrl()).toString();
    for (var pd : joined) {
      if (pd.toString().equals(self) || pd.toString().equals(config.advertiseClientUrl())) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID,
            "--join lists this member's own URL %s: list only members of the running cluster"
                .formatted(pd));
      }
    }
    var accepted = call.join(config.name(), config.peers().address());
    directory.mark(accepted.required());
    var enrolment = accepted.enrolment();
    log.atInfo()
        .addKeyValue("name", config.name())
        .addKeyValue("members", enrolment.members().stream().map(Member::name).toList())
        .log("joining the PD cluster as a learner; waiting for a metadata snapshot");
    return enrolment.begin(engine, raftLog, env.disk());
  }

  /// A member that restarts with `--join` needs no response from those URLs, but fails if they
  /// belong to another cluster.
  private static void checkCluster(long own, JoinCall call) {
    long there = own == 0 ? 0 : call.clusterId();
    if (there != 0 && there != own) {
      throw new CairnException(
          ErrorCode.DATA_DIR_FOREIGN,
          "the data directory belongs to cluster %s, but --join points to cluster %s"
              .formatted(Long.toUnsignedString(own), Long.toUnsignedString(there)));
    }
  }

  private static void awaitFirst(PdOffice office, CompletableFuture<Void> failure) {
    try {
      CompletableFuture.anyOf(office.begun(), failure).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof CairnException known) {
        throw new CairnException(known.code(), String.valueOf(known.getMessage()), known);
      }
      throw e;
    }
  }

  private static ClientUrl advertised(ClientUrl listen, PdConfig config) {
    var flag = "--advertise-client-urls";
    if (!config.advertiseClientUrl().isEmpty()) {
      return ClientUrl.parse(flag, config.advertiseClientUrl());
    }
    if (listen.isWildcard()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "--client-urls is a wildcard address ("
              + listen
              + "): set "
              + flag
              + " to a URL that clients can reach");
    }
    return listen;
  }

  /// The advertised client address, `host:port`.
  public String clientAddress() {
    return advertised.address();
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

  private static void failed(CompletableFuture<Void> failure, Throwable thrown) {
    boolean first = failure.completeExceptionally(thrown);
    if (first && !wasRemoved(thrown)) {
      log.atError()
          .setCause(thrown)
          .log("fatal error; PD must be stopped; acknowledged changes are durable");
    }
  }

  /// Whether the failure only means that this member was removed from its cluster.
  public static boolean wasRemoved(Throwable thrown) {
    return thrown instanceof CairnException known && known.code() == ErrorCode.MEMBER_REMOVED;
  }

  /// Transfers leadership if another member can take it, ends all streams and releases all
  /// resources.
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    port.refuseHealth();
    opened.close();
    log.atInfo().log("PD stopped");
  }

  /// Close actions, run in reverse order of registration.
  private static final class Opened {
    private final Deque<Runnable> ends = new ArrayDeque<>();

    void add(Runnable end) {
      ends.push(end);
    }

    void close() {
      while (!ends.isEmpty()) {
        ends.pop().run();
      }
    }
  }
}
