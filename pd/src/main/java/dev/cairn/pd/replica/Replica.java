package dev.cairn.pd.replica;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.multiraft.MultiRaft;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.group.GroupEvent;
import dev.cairn.multiraft.group.Lease;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.multiraft.transport.TransportListener;
import dev.cairn.pd.meta.EngineView;
import dev.cairn.pd.meta.MetaView;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs one member's replica of the PD metadata in the Raft group, and reports leadership changes
/// to an [Office].
///
/// Thread-safe, except [#start] and [#close].
public final class Replica implements AutoCloseable {
  private static final int POOL_QUEUE_MAX = 256;
  private static final Duration GARBAGE_EVERY = Duration.ofSeconds(10);

  private final MultiRaft<ReplicaLogic.Command, MemberChange> multiRaft;
  private final Identity identity;
  private final Engine engine;
  private final Memory memory;
  private final RaftLog log;
  private final MetaView view;
  private final ReplicaPace pace;
  private final Snapshots snapshots;
  private final Env env;
  private final Loops.Pool pool;
  private final Loop offices;
  private @Nullable Office office;
  private final Consumer<Throwable> onFatal;
  private volatile long leader;
  private volatile @Nullable Tenure tenure;

  /// The resources that a replica uses.
  ///
  /// @param engine used exclusively; needs no WAL
  /// @param log used exclusively
  /// @param directory holds snapshots that are being sent
  /// @param onFatal receives the failure that stops the replica
  public record Parts(
      Env env,
      Engine engine,
      RaftLog log,
      Transport transport,
      Path directory,
      Consumer<Throwable> onFatal) {}

  /// Creates a stopped replica. `identity` must already be durable; see [Founding].
  public Replica(Parts parts, Identity identity, ReplicaPace pace) throws IOException {
    this.env = parts.env();
    this.onFatal = parts.onFatal();
    this.engine = parts.engine();
    this.view = new EngineView(engine);
    this.log = parts.log();
    this.identity = identity;
    this.pace = pace;
    this.memory = new Memory(engine, log, env.disk());
    this.multiRaft =
        new MultiRaft<>(
            "pd", env, pace.machineRoom(), engine, log, parts.transport(), this::failed);
    this.pool = env.loops().pool("pd-snap", 1, POOL_QUEUE_MAX, this::failed);
    this.offices = env.loops().open("pd-leader", this::failed);
    var ways =
        new Snapshots.Ways(
            engine, parts.transport(), env.disk(), parts.directory().resolve("send"), pool);
    this.snapshots = new Snapshots(memory, ways, multiRaft::post);
  }

  private void failed(Throwable thrown) {
    breakOff();
    onFatal.accept(thrown);
  }

  private void breakOff() {
    var current = tenure;
    if (current != null) {
      current.breakOff();
    }
  }

  /// Starts Raft. `forLeading` is notified of this member's leadership changes.
  public void start(Office forLeading) {
    office = forLeading;
    long group = identity.group();
    var self = new PeerRef(identity.self(), identity.self(), false);
    var applied = memory.open(group);
    var configuration = Memory.configuration(engine);
    var services = new ReplicaLogic.Services(pace, env.clock(), memory, log, snapshots, new Host());
    multiRaft.open(
        new Group.Start(group, self, configuration, applied.index()),
        (opened, inbox) ->
            new ReplicaLogic(opened, inbox, services, new Members(opened, view, configuration)));
    if (configuration.isSoleVoter(identity.self())) {
      multiRaft.trySend(group, new ReplicaLogic.Command.Campaign());
    }
    multiRaft.start();
    offices.schedule(GARBAGE_EVERY, this::collectGarbage);
  }

  private void collectGarbage() {
    pool.tryExecute(log::collectGarbage);
    offices.schedule(GARBAGE_EVERY, this::collectGarbage);
  }

  /// The locally applied metadata, which may be stale.
  public MetaView view() {
    return view;
  }

  /// The id of the leader known to this member, or 0.
  public long leader() {
    return leader;
  }

  /// How many entries this member knows it has yet to apply.
  public long lag() {
    return multiRaft.applyLag(identity.group());
  }

  /// Stops the leader services, waiting for them, and starts a leader transfer if another member
  /// can take over.
  public void retire() {
    offices.execute(() -> {
      if (office != null) {
        office.end();
      }
    });
    offices.close();
    multiRaft.trySend(identity.group(), new ReplicaLogic.Command.StepAside(0));
  }

  /// The receiver for messages from other members.
  public TransportListener inbound() {
    return new Messages();
  }

  private final class Messages implements TransportListener {
    @Override
    public void deliver(GroupMessage message) {
      boolean taken = message.group() == identity.group() && take(message);
      if (!taken && message instanceof GroupMessage.OfRaft raft && raft.snapshot() != null) {
        snapshots.discard(raft.snapshot().directory());
      }
    }

    private boolean take(GroupMessage message) {
      var heard = new ReplicaLogic.Command.HeardFrom(message.from().id());
      return switch (message) {
        case GroupMessage.OfRaft raft -> {
          boolean taken = multiRaft.deliver(raft);
          if (!taken) {
            // Addressed to an earlier member at this URL.
            multiRaft.trySend(identity.group(), heard);
          }
          yield taken;
        }
        case GroupMessage.Hibernate _ -> multiRaft.trySend(identity.group(), heard);
        case GroupMessage.Removed told when told.to().id() == identity.self() ->
            multiRaft.trySend(identity.group(), new ReplicaLogic.Command.Dismissed());
        case GroupMessage.Removed _,
            GroupMessage.StoreAlive _,
            GroupMessage.Merged _,
            GroupMessage.ReadIndexRejected _,
            GroupMessage.ResolvedTs _ ->
            false;
      };
    }

    @Override
    public void onUnreachable(long group, long peer) {
      multiRaft.post(group, new GroupEvent.Unreachable(peer));
    }
  }

  private Office present() {
    return Invariant.present(office, "the leadership listener");
  }

  private final class Host implements ReplicaLogic.Host {
    @Override
    public void leads(long member) {
      leader = member;
    }

    @Override
    public Tenure begin(long term, Lease lease, Attendance attendance) {
      var begun = new Tenure(term, view, new Seat(lease, attendance));
      tenure = begun;
      offices.execute(() -> present().begin(begun));
      return begun;
    }

    @Override
    public void end(Tenure over) {
      offices.execute(() -> present().end());
    }

    @Override
    public CairnException removed() {
      return identity.retire(engine);
    }
  }

  private final class Seat implements Tenure.Seat {
    private final Lease lease;
    private final Attendance attendance;

    Seat(Lease lease, Attendance attendance) {
      this.lease = lease;
      this.attendance = attendance;
    }

    @Override
    public long group() {
      return identity.group();
    }

    @Override
    public boolean holds() {
      return lease.isValid(env.clock().monotonicNanos());
    }

    @Override
    public void propose(Tenure.Proposal proposal) {
      post(new ReplicaLogic.Command.Propose(proposal));
    }

    @Override
    public Map<Long, MemberHealth> others() {
      return attendance.health();
    }

    @Override
    public void handOver(long member) {
      post(new ReplicaLogic.Command.StepAside(member));
    }

    private void post(ReplicaLogic.Command command) {
      multiRaft.send(identity.group(), command);
    }
  }

  /// Finishes pending applies and stops. The caller still owns the engine and the log.
  @Override
  public void close() {
    multiRaft.close();
    breakOff();
    pool.close();
  }
}
