package dev.cairn.pd.metadata.raft;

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
import dev.cairn.multiraft.metrics.RaftstoreMetrics;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.multiraft.transport.TransportListener;
import dev.cairn.pd.metadata.kv.EngineView;
import dev.cairn.pd.metadata.kv.MetaView;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs one member's replica of the PD metadata in the Raft group, and reports leadership changes
/// to an [LeadershipListener].
///
/// Thread-safe, except [#start] and [#close].
public final class MetaReplica implements AutoCloseable {
  private static final int POOL_QUEUE_MAX = 256;
  private static final Duration LOG_GC_INTERVAL = Duration.ofSeconds(10);
  private static final Duration SUCCESSOR_WAIT = Duration.ofMillis(500);

  private final MultiRaft<MetaGroupLogic.Command, MemberChangeEntry> multiRaft;
  private final MemberIdentity identity;
  private final Engine engine;
  private final ReplicaStorage storage;
  private final RaftLog log;
  private final MetaView view;
  private final RaftTimingConfig timing;
  private final MetaSnapshotManager snapshots;
  private final Env env;
  private final Loops.Pool pool;
  private final Loop leadershipLoop;
  private @Nullable LeadershipListener listener;
  private final Consumer<Throwable> onFatal;
  private volatile long leader;
  private volatile CountDownLatch successor = new CountDownLatch(0);
  private volatile @Nullable LeaderTerm leaderTerm;

  /// The resources that a replica uses.
  ///
  /// @param engine used exclusively; needs no WAL
  /// @param log used exclusively
  /// @param directory holds snapshots that are being sent
  /// @param onFatal receives the failure that stops the replica
  public record Dependencies(
      Env env,
      Engine engine,
      RaftLog log,
      Transport transport,
      Path directory,
      Consumer<Throwable> onFatal) {}

  /// Creates a stopped replica. `identity` must already be durable; see [InitialCluster].
  public MetaReplica(Dependencies dependencies, MemberIdentity identity, RaftTimingConfig timing)
      throws IOException {
    this.env = dependencies.env();
    this.onFatal = dependencies.onFatal();
    this.engine = dependencies.engine();
    this.view = new EngineView(engine);
    this.log = dependencies.log();
    this.identity = identity;
    this.timing = timing;
    this.storage = new ReplicaStorage(engine, log, env.disk());
    this.multiRaft =
        new MultiRaft<>(
            "pd",
            env,
            timing.toMultiRaftConfig(),
            engine,
            log,
            dependencies.transport(),
            this::onFailure);
    this.pool = env.loops().pool("pd-snap", 1, POOL_QUEUE_MAX, this::onFailure);
    this.leadershipLoop = env.loops().open("pd-leader", this::onFailure);
    var snapshotDependencies =
        new MetaSnapshotManager.Dependencies(
            engine,
            dependencies.transport(),
            env.disk(),
            dependencies.directory().resolve("send"),
            pool);
    this.snapshots = new MetaSnapshotManager(storage, snapshotDependencies, multiRaft::post);
  }

  private void onFailure(Throwable thrown) {
    abortLeaderTerm();
    onFatal.accept(thrown);
  }

  private void abortLeaderTerm() {
    var current = leaderTerm;
    if (current != null) {
      current.abort();
    }
  }

  /// Starts Raft. `leadershipListener` is notified of this member's leadership changes.
  public void start(LeadershipListener leadershipListener) {
    listener = leadershipListener;
    long group = identity.group();
    var self = new PeerRef(identity.self(), identity.self(), false);
    var applied = storage.recover(group);
    var configuration = ReplicaStorage.configuration(engine);
    var services =
        new MetaGroupLogic.Dependencies(timing, env.clock(), storage, log, snapshots, new Host());
    multiRaft.open(
        new Group.Start(group, self, configuration, applied.index()),
        (opened, inbox) ->
            new MetaGroupLogic(
                opened, inbox, services, new ConfigurationTracker(opened, view, configuration)));
    if (configuration.isSoleVoter(identity.self())) {
      multiRaft.trySend(group, new MetaGroupLogic.Command.Campaign());
    }
    multiRaft.start();
    leadershipLoop.schedule(LOG_GC_INTERVAL, this::collectGarbage);
  }

  private void collectSegments() {
    if (log.collectGarbage()) {
      pool.tryExecute(this::collectSegments);
    }
  }

  private void collectGarbage() {
    pool.tryExecute(this::collectSegments);
    leadershipLoop.schedule(LOG_GC_INTERVAL, this::collectGarbage);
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

  /// The metrics of the Raft group.
  public RaftstoreMetrics metrics() {
    return multiRaft.metrics();
  }

  /// Transfers the leadership if another member can take over, and meanwhile stops the leader
  /// services. Waits for them, and briefly for the new leader, because the transfer needs this
  /// replica.
  public void stepDown() {
    successor = new CountDownLatch(1);
    boolean isLeader = leader == identity.self();
    multiRaft.trySend(identity.group(), new MetaGroupLogic.Command.TransferLeader(0));
    leadershipLoop.execute(() -> {
      if (listener != null) {
        listener.onStepDown();
      }
    });
    leadershipLoop.close();
    if (isLeader && !ReplicaStorage.configuration(engine).isSoleVoter(identity.self())) {
      awaitSuccessor();
    }
  }

  private void awaitSuccessor() {
    try {
      var _ = successor.await(SUCCESSOR_WAIT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// The receiver for messages from other members.
  public TransportListener inbound() {
    return new MessageRouter();
  }

  private final class MessageRouter implements TransportListener {
    @Override
    public void deliver(GroupMessage message) {
      boolean accepted = message.group() == identity.group() && route(message);
      if (!accepted && message instanceof GroupMessage.OfRaft raft && raft.snapshot() != null) {
        snapshots.discard(raft.snapshot().directory());
      }
    }

    private boolean route(GroupMessage message) {
      var contact = new MetaGroupLogic.Command.MemberContact(message.from().id());
      return switch (message) {
        case GroupMessage.OfRaft raft -> {
          boolean accepted = multiRaft.deliver(raft);
          if (!accepted) {
            // Addressed to an earlier member at this URL.
            multiRaft.trySend(identity.group(), contact);
          }
          yield accepted;
        }
        case GroupMessage.Hibernate _ -> multiRaft.trySend(identity.group(), contact);
        case GroupMessage.Removed removal when removal.to().id() == identity.self() ->
            multiRaft.trySend(identity.group(), new MetaGroupLogic.Command.RemovalNotice());
        case GroupMessage.Removed _,
            GroupMessage.StoreAlive _,
            GroupMessage.EntryFiles _,
            GroupMessage.DestroyRange _,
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

  private LeadershipListener requireListener() {
    return Invariant.present(listener, "the leadership listener");
  }

  private final class Host implements MetaGroupLogic.Host {
    @Override
    public void onLeaderChanged(long member) {
      leader = member;
      if (member != 0 && member != identity.self()) {
        successor.countDown();
      }
    }

    @Override
    public LeaderTerm onBecomeLeader(long term, Lease lease, MemberLivenessTracker liveness) {
      var started = new LeaderTerm(term, view, new LeaderHandleImpl(lease, liveness));
      leaderTerm = started;
      leadershipLoop.execute(() -> requireListener().onBecomeLeader(started));
      return started;
    }

    @Override
    public void onStepDown(LeaderTerm ended) {
      leadershipLoop.execute(() -> requireListener().onStepDown());
    }

    @Override
    public CairnException onRemoved() {
      return identity.markRemoved(engine);
    }
  }

  private final class LeaderHandleImpl implements LeaderTerm.LeaderHandle {
    private final Lease lease;
    private final MemberLivenessTracker liveness;

    LeaderHandleImpl(Lease lease, MemberLivenessTracker liveness) {
      this.lease = lease;
      this.liveness = liveness;
    }

    @Override
    public long groupId() {
      return identity.group();
    }

    @Override
    public boolean hasLease() {
      return lease.isValid(env.clock().monotonicNanos());
    }

    @Override
    public void propose(LeaderTerm.Proposal proposal) {
      post(new MetaGroupLogic.Command.Propose(proposal));
    }

    @Override
    public Map<Long, MemberHealth> memberHealth() {
      return liveness.health();
    }

    @Override
    public void transferLeader(long member) {
      post(new MetaGroupLogic.Command.TransferLeader(member));
    }

    private void post(MetaGroupLogic.Command command) {
      multiRaft.send(identity.group(), command);
    }
  }

  /// Finishes pending applies and stops. The caller still owns the engine and the log.
  @Override
  public void close() {
    multiRaft.close();
    abortLeaderTerm();
    pool.close();
  }
}
