package dev.cairn.multiraft;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.multiraft.apply.ApplyWorker;
import dev.cairn.multiraft.group.Backlog;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.group.GroupActor;
import dev.cairn.multiraft.group.GroupEvent;
import dev.cairn.multiraft.group.GroupInput;
import dev.cairn.multiraft.group.GroupServices;
import dev.cairn.multiraft.group.ProposalPacer;
import dev.cairn.multiraft.group.RaftStateMachine;
import dev.cairn.multiraft.metrics.RaftstoreMetrics;
import dev.cairn.multiraft.persist.LogWriter;
import dev.cairn.multiraft.persist.PersistRequest;
import dev.cairn.multiraft.poll.Poller;
import dev.cairn.multiraft.poll.SchedulingDelay;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the Raft groups of one store on a few pollers, one log writer and a few apply workers.
///
/// A group is assigned to one poller and one apply worker by its id. Thread-safe, except [#start]
/// and [#close].
///
/// @param <C> the state machines' commands
/// @param <R> their apply results
public final class MultiRaft<C, R> implements AutoCloseable {
  private final Env env;
  private final MultiRaftConfig config;
  private final RaftLog log;
  private final Transport transport;
  private final RaftstoreMetrics metrics;
  private final Loop diskReader;
  private final LogWriter writer;
  private final List<PollerThread<C, R>> pollers = new ArrayList<>();
  private final List<ApplyWorker> workers = new ArrayList<>();
  private final Backlog backlog = new Backlog();
  private final ConcurrentHashMap<Long, GroupActor<C, R>> actors = new ConcurrentHashMap<>();

  private record PollerThread<C, R>(
      Loop loop,
      Poller<GroupInput<C, R>> poller,
      Consumer<PersistRequest> persist,
      ProposalPacer pacer) {}

  /// `name` is the prefix of the thread names. `onFatal` receives the first failure of any of the
  /// threads; all work that depends on that thread then stops.
  public MultiRaft(
      String name,
      Env env,
      MultiRaftConfig config,
      Engine engine,
      RaftLog log,
      Transport transport,
      Consumer<Throwable> onFatal) {
    this.env = env;
    this.config = config;
    this.log = log;
    this.transport = transport;
    this.metrics = new RaftstoreMetrics(env.clock());
    this.writer = new LogWriter(env.loops().open(name + "-log", onFatal), log, transport, metrics);
    this.diskReader = env.loops().open(name + "-raft-read", onFatal);
    for (int i = 0; i < config.pollers(); i++) {
      pollers.add(openPoller(env.loops().open(name + "-poll-" + i, onFatal)));
    }
    for (int i = 0; i < config.applyWorkers(); i++) {
      workers.add(
          new ApplyWorker(env.loops().open(name + "-apply-" + i, onFatal), engine, metrics));
    }
  }

  private PollerThread<C, R> openPoller(Loop loop) {
    var round = new PersistRound(writer, transport, workers);
    var delay = new SchedulingDelay(env.clock());
    var pacer = new ProposalPacer(loop, config.pacing(), delay::meanNanos);
    Runnable endOfRound =
        () -> {
          round.end();
          pacer.endRound();
        };
    var poller = new Poller<GroupInput<C, R>>(loop, delay, metrics, endOfRound);
    pacer.onResume(poller::wake);
    return new PollerThread<>(loop, poller, round::add, pacer);
  }

  /// Submits the log writes of a poller's round as one batch, then wakes the apply workers. The log
  /// goes first because other peers wait for it, while a follower's apply is rarely awaited.
  private static final class PersistRound {
    private final LogWriter writer;
    private final Transport transport;
    private final List<ApplyWorker> workers;
    private List<PersistRequest> requests = new ArrayList<>();

    PersistRound(LogWriter writer, Transport transport, List<ApplyWorker> workers) {
      this.writer = writer;
      this.transport = transport;
      this.workers = workers;
    }

    void add(PersistRequest request) {
      requests.add(request);
    }

    void end() {
      transport.flush();
      if (!requests.isEmpty()) {
        writer.submit(requests);
        requests = new ArrayList<>();
      }
      workers.forEach(ApplyWorker::wake);
    }
  }

  /// Starts ticking the groups.
  public void start() {
    pollers.forEach(thread -> thread.poller().startTicking(config.tick()));
  }

  /// Opens a group that is not open yet. Its log must reach the applied index in `start`.
  public void open(Group.Start start, RaftStateMachine.Factory<C, R> factory) {
    var poller = pollerOf(start.group()).poller();
    var actor =
        new GroupActor<>(
            start, config.raft(), this::randomBetween, services(start.group()), poller, factory);
    actors.put(start.group(), actor);
    poller.add(actor.mailbox());
  }

  private int randomBetween(int from, int to) {
    return from + env.random().nextInt(to - from);
  }

  private GroupServices services(long group) {
    var worker = workers.get(slot(group, workers.size()));
    var persist = pollerOf(group).persist();
    return new GroupServices(
        env.clock(),
        log,
        transport,
        worker,
        backlog,
        pollerOf(group).pacer(),
        persist,
        diskReader::execute,
        config.tick(),
        config.hibernateTicks());
  }

  private PollerThread<C, R> pollerOf(long group) {
    return pollers.get(slot(group, pollers.size()));
  }

  private static int slot(long group, int slots) {
    return (int) Long.remainderUnsigned((group * 0x9E3779B97F4A7C15L) >>> 32, slots);
  }

  /// Sends a command to a group. Returns false if the group is not open or its mailbox is full.
  public boolean trySend(long group, C command) {
    var actor = actors.get(group);
    return actor != null && tryPost(actor, new GroupInput.Command<>(command));
  }

  /// Like [#trySend], for a write that would wait for the end of a [ProposalPacer]'s pause anyway.
  /// It does not wake the poller before that.
  public boolean trySendPaced(long group, C command) {
    var actor = actors.get(group);
    if (actor == null || !tryPostWithoutWake(actor, new GroupInput.Command<>(command))) {
      return false;
    }
    // Only now, so that a pause which ends later finds the write.
    var thread = pollerOf(group);
    if (!thread.pacer().isPaused()) {
      thread.poller().wake();
    }
    return true;
  }

  /// Sends a command that must not be dropped. Returns false if the group is not open.
  public boolean send(long group, C command) {
    var actor = actors.get(group);
    if (actor != null) {
      actor.mailbox().post(new GroupInput.Command<>(command));
    }
    return actor != null;
  }

  /// Delivers a Raft message, or drops it if the mailbox is full. Returns false if the recipient is
  /// not open here.
  public boolean deliver(GroupMessage.OfRaft message) {
    var actor = recipient(message);
    if (actor == null) {
      return false;
    }
    boolean queued = tryPost(actor, new GroupInput.Event<>(new GroupEvent.FromPeer(message)));
    if (!queued && message.snapshot() != null) {
      actor.discard(message.snapshot());
    }
    return true;
  }

  /// The same for a hibernation message.
  public boolean deliver(GroupMessage.Hibernate message) {
    var actor = recipient(message);
    if (actor == null) {
      return false;
    }
    tryPost(actor, new GroupInput.Event<>(new GroupEvent.Hibernate(message)));
    return true;
  }

  private @Nullable GroupActor<C, R> recipient(GroupMessage message) {
    var actor = actors.get(message.group());
    return actor != null && actor.group().self().id() == message.to().id() ? actor : null;
  }

  private boolean tryPost(GroupActor<C, R> actor, GroupInput<C, R> input) {
    return countIfFull(actor, actor.mailbox().tryPost(input, config.mailboxCapacity()));
  }

  private boolean tryPostWithoutWake(GroupActor<C, R> actor, GroupInput<C, R> input) {
    return countIfFull(actor, actor.mailbox().tryPostWithoutWake(input, config.mailboxCapacity()));
  }

  private boolean countIfFull(GroupActor<C, R> actor, boolean queued) {
    if (!queued && !actor.mailbox().isClosed()) {
      metrics.onMailboxFull();
    }
    return queued;
  }

  /// Sends an event that must not be dropped, if the group is open.
  public void post(long group, GroupEvent event) {
    var actor = actors.get(group);
    if (actor != null) {
      actor.mailbox().post(new GroupInput.Event<>(event));
    }
  }

  /// The id of this store's peer of the group, or 0 if there is none.
  public long peerOf(long group) {
    var actor = actors.get(group);
    return actor == null ? 0 : actor.group().self().id();
  }

  /// Waits until all earlier log writes are durable. Returns false on timeout.
  public boolean awaitLog(Duration timeout) {
    var written = new CountDownLatch(1);
    writer.submit(List.of(new PersistRequest(_ -> {}, List.of(), written::countDown)));
    try {
      return written.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// The metrics of the groups.
  public RaftstoreMetrics metrics() {
    return metrics;
  }

  /// Bytes of entries that wait to be written to the log or to be applied.
  public long backlogBytes() {
    return backlog.bytes();
  }

  /// The number of entries that the local peer knows to be committed but has not applied.
  public long applyLag(long group) {
    var actor = actors.get(group);
    return actor == null ? 0 : Math.max(0, actor.group().committed() - actor.group().applied());
  }

  /// The commit index known to the local peer, or 0 if there is none. It covers every entry that is
  /// visible in the engine.
  public long committed(long group) {
    var actor = actors.get(group);
    return actor == null ? 0 : actor.group().committed();
  }

  /// Whether the local peer of the group is hibernated.
  public boolean isHibernated(long group) {
    var actor = actors.get(group);
    return actor != null && actor.group().isHibernated();
  }

  /// The number of hibernated peers.
  public int hibernatedCount() {
    return (int) actors.values().stream().filter(actor -> actor.group().isHibernated()).count();
  }

  /// The number of open groups.
  public int size() {
    return actors.size();
  }

  /// Stops polling the group and closes its mailbox.
  public void closeGroup(long group) {
    var actor = actors.remove(group);
    if (actor != null) {
      actor.mailbox().close();
    }
  }

  /// Stops the pollers, finishes pending log writes and apply tasks, and ends the threads.
  @Override
  public void close() {
    pollers.forEach(thread -> thread.loop().close());
    diskReader.close();
    writer.close();
    workers.forEach(ApplyWorker::close);
  }
}
