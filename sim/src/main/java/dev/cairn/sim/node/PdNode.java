package dev.cairn.sim.node;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Disk;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.Engine;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.driver.PlacementDriver;
import dev.cairn.pd.member.Membership;
import dev.cairn.pd.meta.IdAllocator;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaKeys;
import dev.cairn.pd.operator.ScheduleCommand;
import dev.cairn.pd.replica.InitialCluster;
import dev.cairn.pd.replica.LeaderTerm;
import dev.cairn.pd.replica.LeadershipListener;
import dev.cairn.pd.replica.MemberIdentity;
import dev.cairn.pd.replica.MetaReplica;
import dev.cairn.pd.replica.RaftTimingConfig;
import dev.cairn.pd.roster.MembershipService;
import dev.cairn.pd.tso.TsoAllocator;
import dev.cairn.sim.runtime.Machine;
import dev.cairn.sim.runtime.SimNetwork.Fate;
import dev.cairn.sim.runtime.SimProcess;
import dev.cairn.sim.trace.TraceEvent.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A simulated PD member. As leader it serves requests one at a time.
///
/// Used on the simulation thread only.
public final class PdNode implements Addressee {
  private static final Path HOME = Path.of("/pd");
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final Duration TSO_WINDOW = Duration.ofSeconds(3);
  private static final long FLUSH_BYTES = 16 << 10;
  private static final long AWAY_NANOS = 500_000_000L;
  private static final long PATIENCE_NANOS = 3_000_000_000L;

  private final SimulatedCluster cluster;
  private final PdNodes all;
  private final Machine machine;
  private final SegmentRaftLogConfig logConfig;
  private MemoryEngine memory;
  private boolean joins;
  private @Nullable Life life;

  /// The state of one run of the process.
  private static final class Life {
    private final SimProcess process;
    private @Nullable Loop net;
    private @Nullable MetaReplica replica;
    private @Nullable PdRoom room;
    private @Nullable EtcdRoom etcd;
    private @Nullable Loop serving;

    Life(SimProcess process) {
      this.process = process;
    }
  }

  PdNode(SimulatedCluster cluster, PdNodes all, Machine machine, SegmentRaftLogConfig logConfig) {
    this.cluster = cluster;
    this.all = all;
    this.machine = machine;
    this.logConfig = logConfig;
    this.memory = empty();
  }

  private static MemoryEngine empty() {
    return new MemoryEngine(new NoDisk(), new MemoryOptions(false, FLUSH_BYTES));
  }

  @Override
  public Machine machine() {
    return machine;
  }

  @Override
  public boolean runs() {
    return life != null && life.process.isAlive();
  }

  /// The current process, or null.
  public @Nullable SimProcess process() {
    return life == null ? null : life.process;
  }

  /// Direct access to the leader's services; null unless this member leads.
  @Nullable PdRoom room() {
    return life == null || !life.process.isAlive() ? null : life.room;
  }

  /// Starts a process on the existing disk contents.
  public void start() {
    cluster.trace().event(machine.name(), Kind.START, 0, 0, "");
    var process = machine.start(this::failed);
    var started = new Life(process);
    life = started;
    memory = memory.crash(process.env().disk());
    process.spawn("main", () -> bringUp(started));
  }

  /// A removed member rejoins as a new member with an empty disk.
  private void failed(Throwable cause) {
    if (cause instanceof CairnException known && known.code() == ErrorCode.MEMBER_REMOVED) {
      cluster.trace().event(machine.name(), Kind.FAULT, 0, 0, "was removed, joins anew");
      machine.world().after(0, this::beginAnew);
    } else {
      cluster.broke(cause);
    }
  }

  private void beginAnew() {
    kill();
    wipe();
    joins = true;
    machine
        .world()
        .after(
            AWAY_NANOS,
            () -> {
              if (!runs()) {
                start();
              }
            });
  }

  private MemberIdentity identity(Engine engine, RaftLog log, Disk disk) {
    var founding = new InitialCluster(machine.name(), all.urls());
    var known =
        joins
            ? MemberIdentity.read(engine, machine.name())
            : founding.loadOrBootstrap(engine, log, disk);
    while (known == null) {
      var url = List.of(PdNodes.url(machine));
      var enrolment =
          all.await(machine, room -> room.roster().join(machine.name(), url), PATIENCE_NANOS);
      known = enrolment == null ? null : enrolment.initializeStorage(engine, log, disk);
    }
    return known;
  }

  private void bringUp(Life started) {
    var process = started.process;
    var env = process.env();
    try {
      env.disk().createDirectories(HOME);
      env.disk().syncDirectory(Path.of("/"));
      var engine = new NodeEngine(memory, process, Mutation.NONE);
      var log = SegmentRaftLog.open(env.disk(), HOME.resolve("raft"), logConfig);
      var identity = identity(engine, log, env.disk());
      all.belongs(identity.self(), this);
      var transport = new SimTransport(cluster, this, all::find, process);
      var parts =
          new MetaReplica.Dependencies(
              env, engine, log, transport, HOME.resolve("snap"), this::failed);
      var replica = new MetaReplica(parts, identity, pace());
      var membership = new Membership(replica.view(), identity.self(), replica::leader);
      started.net = env.loops().open("net", this::failed);
      started.replica = replica;
      replica.start(new Leading(started, membership));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + machine.name(), e);
    }
  }

  private static RaftTimingConfig pace() {
    return RaftTimingConfig.DEFAULT;
  }

  private final class Leading implements LeadershipListener {
    private final Life life;
    private final Membership membership;

    Leading(Life life, Membership membership) {
      this.life = life;
      this.membership = membership;
    }

    @Override
    public void onBecomeLeader(LeaderTerm tenure) {
      try {
        open(tenure);
      } catch (CairnException e) {
        over(e);
      }
    }

    private void open(LeaderTerm tenure) {
      var env = life.process.env();
      if (membership.clusterId() == 0) {
        tenure.apply(new MetaBatch().put(MetaKeys.CLUSTER_ID, 1));
      }
      if (cluster.mutation() == Mutation.TSO_RESET) {
        tenure.apply(new MetaBatch().delete(MetaKeys.TSO_BOUND));
      }
      var ids = new IdAllocator(tenure);
      var oracle = new TsoAllocator(tenure, env.clock(), TSO_WINDOW, tenure::hasLease);
      var shape = cluster.shape();
      var clock =
          cluster.mutation() == Mutation.NEVER_GIVEN_UP
              ? new StandingClock(env.clock().monotonicNanos(), env.clock().wallMillis())
              : env.clock();
      var driver =
          new PlacementDriver(
              tenure,
              clock,
              ids,
              shape.merges().toScheduleConfig(shape.storeDown()),
              ReplicationConfig.DEFAULT.withMaxReplicas(shape.replicas()));
      life.etcd = EtcdRoom.open(env, tenure, membership, cluster.mutation(), this::over);
      var serving = env.loops().open("pd", this::over);
      var roster = new MembershipService(tenure, membership, env.dice());
      int term = Math.toIntExact(tenure.term());
      var room = new PdRoom(term, membership, roster, driver, oracle, ids, this::send);
      serving.execute(() -> tick(room, serving));
      life.serving = serving;
      life.room = room;
      cluster.trace().event(machine.name(), Kind.SERVES, 0, tenure.term(), "");
    }

    private void tick(PdRoom room, Loop serving) {
      send(room.driver().tick());
      room.driver().save();
      room.oracle().updateBoundIfNeeded();
      room.roster().tick();
      var _ = serving.schedule(TICK, () -> tick(room, serving));
    }

    private void send(List<ScheduleCommand> orders) {
      for (var order : orders) {
        cluster.watch().ordered(order);
        cluster.order(machine, Orders.fromPd(order), order.leader().store());
      }
    }

    private void over(Throwable thrown) {
      if (!isOver(thrown)) {
        cluster.broke(thrown);
      }
    }

    @Override
    public void onStepDown() {
      var serving = life.serving;
      var etcd = life.etcd;
      life.room = null;
      life.serving = null;
      life.etcd = null;
      if (etcd != null) {
        etcd.close();
      }
      if (serving != null) {
        serving.close();
      }
    }
  }

  private record StandingClock(long monotonicNanos, long wallMillis) implements Clock {}

  private static boolean isOver(Throwable thrown) {
    return thrown instanceof CairnException known && known.code() == ErrorCode.PD_NOT_LEADING;
  }

  /// Sends a request to this member. Calls `answer` on the simulation thread when the response
  /// arrives, or `refused` if the member does not lead. Calls neither if a message is lost, the
  /// member is down or its term ends meanwhile.
  <T> void ask(Machine from, Function<PdRoom, T> question, Consumer<T> answer, Runnable refused) {
    send(
        from,
        machine,
        () -> {
          var now = life;
          if (now == null || !now.process.isAlive()) {
            return;
          }
          var asked = now.room;
          var serving = now.serving;
          if (asked == null || serving == null) {
            answer(from, refused);
            return;
          }
          serving.execute(() -> {
            T found;
            try {
              found = question.apply(asked);
            } catch (CairnException e) {
              if (isOver(e)) {
                return;
              }
              throw e;
            }
            answer(from, () -> answer.accept(found));
          });
        });
  }

  /// Runs `call` on this member with its etcd service, or with null if it is down or does not lead.
  /// Returns false if the link is cut.
  public boolean reach(Machine from, Consumer<@Nullable EtcdRoom> call) {
    return send(
            from,
            machine,
            () -> {
              var now = life;
              if (now == null || !now.process.isAlive() || now.net == null) {
                call.accept(null);
              } else if (cluster.mutation() == Mutation.ETCD_WITHOUT_LEASE) {
                now.net.execute(() -> reachAnyway(now, call));
              } else {
                now.net.execute(() -> call.accept(now.etcd));
              }
            })
        != Fate.CUT;
  }

  private static void reachAnyway(Life now, Consumer<@Nullable EtcdRoom> call) {
    if (now.etcd != null || now.net == null || now.replica == null) {
      call.accept(now.etcd);
      return;
    }
    var behind = EtcdRoom.ofFollower(now.process.env(), now.replica.view(), now.net);
    call.accept(behind);
    behind.revisions().close();
  }

  /// Sends a response from this member; `arrival` runs when it arrives.
  public void answer(Machine to, Runnable arrival) {
    var _ = send(machine, to, arrival);
  }

  private Fate send(Machine from, Machine to, Runnable arrival) {
    return cluster.network().send(from.number(), to.number(), arrival);
  }

  @Override
  public boolean deliver(GroupMessage message) {
    return onNet(replica -> replica.inbound().deliver(message));
  }

  @Override
  public void unreachable(long group, long peer) {
    onNet(replica -> replica.inbound().onUnreachable(group, peer));
  }

  private boolean onNet(Consumer<MetaReplica> work) {
    var now = life;
    if (now == null || !now.process.isAlive() || now.net == null || now.replica == null) {
      return false;
    }
    var replica = now.replica;
    now.net.execute(() -> work.accept(replica));
    return true;
  }

  @Override
  public void receiveSnapshot(
      GroupMessage.OfRaft message,
      byte[] header,
      List<byte[]> files,
      Consumer<Transport.SnapshotResult> done) {
    var now = life;
    if (now == null || !now.process.isAlive() || now.replica == null) {
      return;
    }
    var replica = now.replica;
    var arrival = new SnapshotReceipt(now.process, HOME.resolve("receive"));
    now.process.spawn(
        "snapshot-receive",
        () -> {
          replica.inbound().deliver(arrival.write(message, header, files));
          done.accept(Transport.SnapshotResult.DELIVERED);
        });
  }

  @Override
  public void led(long group) {}

  /// Erases the disk and the engine. The process must be dead.
  public void wipe() {
    machine.disk().wipe();
    memory = empty();
  }

  /// Kills the process and loses unsynced data.
  public void cutPower() {
    kill();
    machine.disk().losePower();
  }

  public void kill() {
    if (runs()) {
      java.util.Objects.requireNonNull(life).process.kill();
      ended();
    }
  }

  /// Cleans up after the process died, for any reason.
  public void ended() {
    cluster.trace().event(machine.name(), Kind.END, 0, 0, "");
    life = null;
    memory = memory.crash();
  }
}
