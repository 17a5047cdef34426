package dev.cairn.sim.node;

import dev.cairn.backup.log.LogTask;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Disk;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.MemoryDisk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.Engine;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.metadata.membership.MembershipService;
import dev.cairn.pd.metadata.raft.InitialCluster;
import dev.cairn.pd.metadata.raft.LeaderTerm;
import dev.cairn.pd.metadata.raft.LeadershipListener;
import dev.cairn.pd.metadata.raft.MemberIdentity;
import dev.cairn.pd.metadata.raft.MetaReplica;
import dev.cairn.pd.metadata.raft.RaftTimingConfig;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.operator.ScheduleCommand;
import dev.cairn.pd.service.tso.TsoAllocator;
import dev.cairn.sim.runtime.SimMachine;
import dev.cairn.sim.runtime.SimNetwork.SendStatus;
import dev.cairn.sim.runtime.SimProcess;
import dev.cairn.sim.trace.TraceEvent.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A simulated PD member. As leader it serves requests one at a time.
///
/// Used on the simulation thread only.
public final class PdNode implements RaftEndpoint {
  private static final Path HOME = Path.of("/pd");
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final Duration TSO_WINDOW = Duration.ofSeconds(3);
  private static final long FLUSH_BYTES = 16 << 10;
  private static final long REJOIN_DELAY_NANOS = 500_000_000L;
  private static final long JOIN_TIMEOUT_NANOS = 3_000_000_000L;

  private final SimulatedCluster cluster;
  private final SimPdCluster pdCluster;
  private final SimMachine machine;
  private final SegmentRaftLogConfig logConfig;
  private MemoryEngine memory;
  private boolean joins;
  private @Nullable RaftTimers timers;
  private @Nullable Incarnation incarnation;

  /// The state of one run of the process.
  private static final class Incarnation {
    private final SimProcess process;
    private @Nullable Loop net;
    private @Nullable MetaReplica replica;
    private @Nullable SimPdServices services;
    private @Nullable SimEtcdService etcd;
    private @Nullable Loop serving;
    private @Nullable LeaderTerm lastLeaderTerm;

    Incarnation(SimProcess process) {
      this.process = process;
    }
  }

  PdNode(
      SimulatedCluster cluster,
      SimPdCluster pdCluster,
      SimMachine machine,
      SegmentRaftLogConfig logConfig) {
    this.cluster = cluster;
    this.pdCluster = pdCluster;
    this.machine = machine;
    this.logConfig = logConfig;
    this.memory = emptyEngine();
  }

  private static MemoryEngine emptyEngine() {
    return new MemoryEngine(new MemoryDisk(), new MemoryOptions(false, FLUSH_BYTES));
  }

  @Override
  public SimMachine machine() {
    return machine;
  }

  @Override
  public boolean isRunning() {
    return incarnation != null && incarnation.process.isAlive();
  }

  /// The current process, or null.
  public @Nullable SimProcess process() {
    return incarnation == null ? null : incarnation.process;
  }

  /// Direct access to the leader's services; null unless this member leads.
  @Nullable SimPdServices services() {
    return incarnation == null || !incarnation.process.isAlive() ? null : incarnation.services;
  }

  /// Starts a process on the existing disk contents.
  public void start() {
    timers = cluster.timerSource().forPd();
    cluster.trace().event(machine.name(), Kind.START, 0, 0, timers.toString());
    var process = machine.start(this::onFatal);
    var started = new Incarnation(process);
    incarnation = started;
    memory = memory.crash(process.env().disk());
    process.spawn("main", () -> boot(started));
  }

  /// A removed member rejoins as a new member with an empty disk.
  private void onFatal(Throwable cause) {
    if (cause instanceof CairnException known && known.code() == ErrorCode.MEMBER_REMOVED) {
      cluster.trace().event(machine.name(), Kind.FAULT, 0, 0, "was removed, joins anew");
      machine.world().after(0, this::rejoin);
    } else {
      cluster.reportException(cause);
    }
  }

  private void rejoin() {
    kill();
    wipe();
    joins = true;
    machine
        .world()
        .after(
            REJOIN_DELAY_NANOS,
            () -> {
              if (!isRunning()) {
                start();
              }
            });
  }

  private MemberIdentity loadOrJoin(Engine engine, RaftLog log, Disk disk) {
    var bootstrap = new InitialCluster(machine.name(), pdCluster.urls());
    var known =
        joins
            ? MemberIdentity.read(engine, machine.name())
            : bootstrap.loadOrBootstrap(engine, log, disk);
    while (known == null) {
      var url = List.of(SimPdCluster.url(machine));
      var joinResult =
          pdCluster.callAndWait(
              machine,
              services -> services.membershipService().join(machine.name(), url),
              JOIN_TIMEOUT_NANOS);
      known = joinResult == null ? null : joinResult.initializeStorage(engine, log, disk);
    }
    return known;
  }

  private void boot(Incarnation started) {
    var process = started.process;
    var env = process.env();
    try {
      env.disk().createDirectories(HOME);
      env.disk().syncDirectory(Path.of("/"));
      var engine = new SimEngine(memory, process, Mutant.NONE, _ -> {});
      var log = SegmentRaftLog.open(env.disk(), HOME.resolve("raft"), logConfig);
      var identity = loadOrJoin(engine, log, env.disk());
      pdCluster.register(identity.self(), this);
      var transport = new SimTransport(cluster, this, pdCluster::find, process);
      var dependencies =
          new MetaReplica.Dependencies(
              env, engine, log, transport, HOME.resolve("snap"), this::onFatal);
      var replica = new MetaReplica(dependencies, identity, replicaConfig());
      var membership = new Membership(replica.view(), identity.self(), replica::leader);
      started.net = env.loops().open("net", this::onFatal);
      started.replica = replica;
      replica.start(new LeaderLifecycle(started, membership));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + machine.name(), e);
    }
  }

  @Override
  public RaftTimers timers() {
    return Objects.requireNonNull(timers, "never started");
  }

  private RaftTimingConfig replicaConfig() {
    var usual = RaftTimingConfig.DEFAULT;
    return new RaftTimingConfig(
        timers().tick(),
        timers().electionTicks(),
        timers().lease(),
        usual.diskTimeoutTicks(),
        usual.stableTicks());
  }

  private final class LeaderLifecycle implements LeadershipListener {
    private final Incarnation incarnation;
    private final Membership membership;

    LeaderLifecycle(Incarnation incarnation, Membership membership) {
      this.incarnation = incarnation;
      this.membership = membership;
    }

    @Override
    public void onBecomeLeader(LeaderTerm leaderTerm) {
      incarnation.lastLeaderTerm = leaderTerm;
      try {
        open(leaderTerm);
      } catch (CairnException e) {
        onLeaderError(e);
      }
    }

    private void open(LeaderTerm leaderTerm) {
      var env = incarnation.process.env();
      if (membership.clusterId() == 0) {
        leaderTerm.apply(new MetaBatch().put(MetaKeys.CLUSTER_ID, 1));
      }
      if (cluster.mutant() == Mutant.TSO_RESET) {
        leaderTerm.apply(new MetaBatch().delete(MetaKeys.TSO_BOUND));
      }
      var ids = new IdAllocator(leaderTerm);
      var oracle = new TsoAllocator(leaderTerm, env.clock(), TSO_WINDOW, leaderTerm::hasLease);
      var topology = cluster.topology();
      var clock =
          cluster.mutant() == Mutant.NEVER_GIVEN_UP
              ? new FrozenClock(env.clock().monotonicNanos(), env.clock().wallMillis())
              : oracle.clock();
      var driver =
          new PlacementDriver(
              leaderTerm,
              clock,
              ids,
              topology.merges().toScheduleConfig(topology.storeDownTime()),
              ReplicationConfig.DEFAULT.withMaxReplicas(topology.replicas()));
      var logTasks =
          cluster.hasBackup()
              ? Optional.of(new SimLogTasks(cluster, leaderTerm, env.clock(), oracle))
              : Optional.<SimLogTasks>empty();
      var breaks =
          cluster.hasBreaks()
              ? Optional.of(new PdBreaks(cluster, leaderTerm, env.clock(), oracle))
              : Optional.<PdBreaks>empty();
      incarnation.etcd =
          SimEtcdService.open(env, leaderTerm, membership, cluster.mutant(), this::onLeaderError);
      var serving = env.loops().open("pd", this::onLeaderError);
      var membershipService = new MembershipService(leaderTerm, membership, env.random());
      int term = Math.toIntExact(leaderTerm.term());
      var services =
          new SimPdServices(
              term,
              membership,
              membershipService,
              driver,
              oracle,
              ids,
              this::send,
              logTasks,
              breaks);
      serving.execute(() -> tick(services, serving));
      incarnation.serving = serving;
      incarnation.services = services;
      cluster.trace().event(machine.name(), Kind.SERVES, 0, leaderTerm.term(), "");
    }

    private void tick(SimPdServices services, Loop serving) {
      send(services.driver().tick());
      services.driver().save();
      services.oracle().updateBoundIfNeeded();
      services.membershipService().tick(Set.of());
      services.backup().ifPresent(SimLogTasks::tick);
      services.history().ifPresent(breaks -> tick(breaks, services));
      var _ = serving.schedule(TICK, () -> tick(services, serving));
    }

    /// The end of a break needs a timestamp, which fails while the lease has lapsed.
    private void tick(PdBreaks breaks, SimPdServices services) {
      var task = services.backup().flatMap(SimLogTasks::task);
      try {
        breaks.tick(task.map(LogTask::checkpoint).orElse(Timestamps.MAX));
      } catch (CairnException e) {
        onLeaderError(e);
      }
    }

    private void send(List<ScheduleCommand> orders) {
      for (var order : orders) {
        cluster.monitor().onCommand(order);
        cluster.sendCommand(machine, PdCommandConverter.fromPd(order), order.leader().store());
      }
    }

    private void onLeaderError(Throwable thrown) {
      if (!isNotLeader(thrown)) {
        cluster.reportException(thrown);
      }
    }

    @Override
    public void onStepDown() {
      var serving = incarnation.serving;
      var etcd = incarnation.etcd;
      incarnation.services = null;
      incarnation.serving = null;
      incarnation.etcd = null;
      if (etcd != null) {
        etcd.close();
      }
      if (serving != null) {
        serving.close();
      }
    }
  }

  private record FrozenClock(long monotonicNanos, long wallMillis) implements Clock {}

  private static boolean isNotLeader(Throwable thrown) {
    return thrown instanceof CairnException known && known.code() == ErrorCode.PD_NOT_LEADING;
  }

  /// Sends a request to this member. Calls `onResponse` on the simulation thread when the response
  /// arrives, or `onNotLeader` if the member does not lead. Calls neither if a message is lost, the
  /// member is down or its term ends meanwhile.
  <T> void call(
      SimMachine from,
      Function<SimPdServices, T> request,
      Consumer<T> onResponse,
      Runnable onNotLeader) {
    send(
        from,
        machine,
        () -> {
          var current = incarnation;
          if (current == null || !current.process.isAlive()) {
            return;
          }
          var leaderServices = current.services;
          var serving = current.serving;
          if (leaderServices == null || serving == null) {
            respond(from, onNotLeader);
            return;
          }
          serving.execute(() -> {
            T response;
            try {
              response = request.apply(leaderServices);
            } catch (CairnException e) {
              if (isNotLeader(e)) {
                return;
              }
              throw e;
            }
            respond(from, () -> onResponse.accept(response));
          });
        });
  }

  /// Runs `call` on this member with its etcd service, or with null if it is down or does not lead.
  /// Returns false if the link is cut.
  public boolean callEtcd(SimMachine from, Consumer<@Nullable SimEtcdService> call) {
    return send(
            from,
            machine,
            () -> {
              var current = incarnation;
              if (current == null || !current.process.isAlive() || current.net == null) {
                call.accept(null);
              } else if (cluster.mutant() == Mutant.ETCD_WITHOUT_LEASE) {
                current.net.execute(() -> callEtcdOnFollower(current, call));
              } else {
                current.net.execute(() -> call.accept(current.etcd));
              }
            })
        != SendStatus.CUT;
  }

  private static void callEtcdOnFollower(
      Incarnation current, Consumer<@Nullable SimEtcdService> call) {
    if (current.etcd != null || current.net == null || current.replica == null) {
      call.accept(current.etcd);
      return;
    }
    var followerService =
        SimEtcdService.ofFollower(current.process.env(), current.replica.view(), current.net);
    call.accept(followerService);
    followerService.service().close();
  }

  /// Sends a response from this member; `arrival` runs when it arrives.
  public void respond(SimMachine to, Runnable arrival) {
    var _ = send(machine, to, arrival);
  }

  private SendStatus send(SimMachine from, SimMachine to, Runnable arrival) {
    return cluster.network().send(from.number(), to.number(), arrival);
  }

  @Override
  public boolean deliver(GroupMessage message) {
    return runOnNetworkLoop(replica -> replica.inbound().deliver(message));
  }

  @Override
  public void unreachable(long group, long peer) {
    runOnNetworkLoop(replica -> replica.inbound().onUnreachable(group, peer));
  }

  private boolean runOnNetworkLoop(Consumer<MetaReplica> work) {
    var current = incarnation;
    if (current == null
        || !current.process.isAlive()
        || current.net == null
        || current.replica == null) {
      return false;
    }
    var replica = current.replica;
    current.net.execute(() -> work.accept(replica));
    return true;
  }

  @Override
  public void receiveSnapshot(
      GroupMessage.OfRaft message,
      byte[] header,
      List<byte[]> files,
      Consumer<Transport.SnapshotResult> done) {
    var current = incarnation;
    if (current == null || !current.process.isAlive() || current.replica == null) {
      return;
    }
    var replica = current.replica;
    var writer = new ReceivedSnapshotWriter(current.process, HOME.resolve("receive"));
    current.process.spawn(
        "snapshot-receive",
        () -> {
          replica.inbound().deliver(writer.write(message, header, files));
          done.accept(Transport.SnapshotResult.DELIVERED);
        });
  }

  @Override
  public void onLeaderMessage(long group) {
    cluster.monitor().checkPdLeases(this);
  }

  /// Whether this member may serve timestamps and etcd reads without asking the others.
  public boolean holdsLease() {
    var term = incarnation == null ? null : incarnation.lastLeaderTerm;
    return isRunning() && term != null && term.hasLease();
  }

  /// Erases the disk and the engine. The process must be dead.
  public void wipe() {
    machine.disk().wipe();
    memory = emptyEngine();
  }

  /// Kills the process and loses unsynced data.
  public void cutPower() {
    kill();
    machine.disk().losePower();
  }

  public void kill() {
    if (isRunning()) {
      Objects.requireNonNull(incarnation).process.kill();
      onProcessExit();
    }
  }

  /// Cleans up after the process died, for any reason.
  public void onProcessExit() {
    cluster.trace().event(machine.name(), Kind.END, 0, 0, "");
    incarnation = null;
    memory = memory.crash();
  }
}
