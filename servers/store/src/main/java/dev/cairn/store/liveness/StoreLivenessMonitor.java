package dev.cairn.store.liveness;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Periodic;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.StoreStatus;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.store.health.DiskState;
import dev.cairn.store.peer.RegionMap;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Monitors store liveness and runs the other timers that hibernated Regions still need.
///
/// - Each pair of stores exchanges one liveness message for all the Regions that they share. A
///   timeout wakes those Regions and ends the wait for their leader; leases depend only on Raft's
///   own messages.
/// - Leaders send Region heartbeats, since an earlier one may have been lost.
/// - Other peers run a stale peer check with their leader, since a removal notice may have been
///   lost.
/// - The engine is flushed periodically.
///
/// Thread: its own loop, which nothing slow may share; [#onMessage] from any.
final class StoreLivenessMonitor implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(StoreLivenessMonitor.class);

  /// How many rounds pass between updates of the set of monitored stores.
  private static final int REFRESH_ROUNDS = 8;

  private final long store;
  private final Clock clock;
  private final Loop loop;
  private final RegionMap regions;
  private final Transport transport;
  private final Callbacks callbacks;
  private final int slices;
  private final int flushRounds;
  private final Duration interval;
  private final long timeoutNanos;
  private final int timeoutRounds;
  private final Map<Long, LastMessage> lastMessages = new ConcurrentHashMap<>();
  private final Set<Long> removed = ConcurrentHashMap.newKeySet();
  private final Set<Long> statusDue = ConcurrentHashMap.newKeySet();
  private final Set<Long> down = new HashSet<>();
  private Set<Long> monitored = Set.of();
  private int rounds;
  private volatile int lastRound;

  /// The time and the round of a store's last message.
  private record LastMessage(long nanos, int round) {
    static LastMessage later(LastMessage one, LastMessage other) {
      return one.nanos - other.nanos > 0 ? one : other;
    }
  }

  /// The monitor's intervals.
  ///
  /// @param interval between two liveness messages
  /// @param timeout a store that sends nothing for longer counts as down
  /// @param regionHeartbeat between two heartbeats of a Region
  /// @param flush between two engine flushes
  record Intervals(Duration interval, Duration timeout, Duration regionHeartbeat, Duration flush) {
    int rounds(Duration duration) {
      return (int) Math.max(1, duration.toNanos() / interval.toNanos());
    }
  }

  /// The actions that the monitor triggers, for hibernated and active Regions alike.
  interface Callbacks {
    /// A store has timed out or was removed; the Regions with a peer on it must wake up.
    void onStoreDown(long store);

    /// Called in every round for each store that shares a Region with this one.
    void onMonitored(long store);

    /// The status to send to other stores.
    StoreStatus ownStatus();

    /// A store that was down has sent a message again.
    void onStoreUp(long store);

    /// Sends a heartbeat for a Region led here, without waking it up.
    void sendRegionHeartbeat(long region);

    /// Makes a follower ask its leader whether it is a stale peer.
    void checkStalePeer(long region);

    /// Requests an engine flush.
    void flush();
  }

  StoreLivenessMonitor(
      long store,
      Clock clock,
      Loop loop,
      RegionMap regions,
      Transport transport,
      Intervals intervals,
      Callbacks callbacks) {
    this.store = store;
    this.clock = clock;
    this.loop = loop;
    this.regions = regions;
    this.transport = transport;
    this.callbacks = callbacks;
    this.slices = intervals.rounds(intervals.regionHeartbeat());
    this.flushRounds = intervals.rounds(intervals.flush());
    this.interval = intervals.interval();
    this.timeoutNanos = intervals.timeout().toNanos();
    this.timeoutRounds = intervals.rounds(intervals.timeout()) + 1;
  }

  void start() {
    Periodic.run(loop, interval, this::round);
  }

  /// Records a message from `other`. Any thread.
  void onMessage(long other) {
    lastMessages.merge(
        other, new LastMessage(clock.monotonicNanos(), lastRound), LastMessage::later);
  }

  /// When the last message from `other` arrived; empty if it is not monitored. Any thread.
  OptionalLong lastMessageNanos(long other) {
    var last = lastMessages.get(other);
    return last == null ? OptionalLong.empty() : OptionalLong.of(last.nanos);
  }

  /// Whether `other` has sent nothing for longer than the election timeout. Any thread.
  ///
  /// The clock alone is not enough: if it jumps ahead, the leader's has not, and its lease is still
  /// valid. A jump makes only one round early, so the rounds are counted too.
  boolean isTimedOut(long other) {
    var last = lastMessages.get(other);
    return last != null
        && clock.monotonicNanos() - last.nanos > timeoutNanos
        && lastRound - last.round >= timeoutRounds;
  }

  /// Stops monitoring a store that was removed from the cluster. Any thread.
  void onStoreRemoved(long other) {
    removed.add(other);
    loop.execute(() -> {
      if (monitored.contains(other) && down.add(other)) {
        callbacks.onStoreDown(other);
      }
    });
  }

  private void round() {
    // A store that has just begun to share a Region expects liveness messages at once.
    if (rounds++ % REFRESH_ROUNDS == 0 || !monitored.containsAll(lastMessages.keySet())) {
      monitored = peerStores();
      lastMessages.keySet().retainAll(monitored);
    }
    lastRound = rounds;
    long now = clock.monotonicNanos();
    sendStatus();
    monitored.forEach(other -> checkStore(other, now));
    monitored.forEach(callbacks::onMonitored);
    tickRegionSlice();
    if (rounds % flushRounds == 0) {
      callbacks.flush();
    }
  }

  /// Sends `other` a liveness message ahead of the next round. Any thread.
  void sendStatusSoon(long other) {
    if (statusDue.add(other)) {
      loop.execute(() -> {
        statusDue.remove(other);
        sendStatus(Set.of(other));
      });
    }
  }

  /// Sends all stores a liveness message ahead of the next round. Any thread.
  void sendStatusSoon() {
    loop.execute(this::sendStatus);
  }

  private void sendStatus() {
    sendStatus(monitored);
  }

  private void sendStatus(Set<Long> recipients) {
    var status = callbacks.ownStatus();
    var from = new PeerRef(0, store, false);
    for (long other : recipients) {
      transport.send(new GroupMessage.StoreAlive(from, new PeerRef(0, other, false), status));
    }
    transport.flush();
  }

  /// Sends the status after every sample while the disk is not fully healthy, so that no store acts
  /// on an outdated comparison. Any thread.
  void onSample(DiskState disk) {
    if (disk.score() > 1) {
      sendStatusSoon();
    }
  }

  private void tickRegionSlice() {
    for (var delegate : regions.all()) {
      long id = delegate.region().id();
      if (Math.floorMod(id, slices) != rounds % slices) {
        continue;
      }
      if (delegate.role().isLeader()) {
        callbacks.sendRegionHeartbeat(id);
      } else {
        callbacks.checkStalePeer(id);
      }
    }
  }

  private Set<Long> peerStores() {
    var others = new TreeSet<Long>();
    regions.all().stream()
        .map(delegate -> delegate.region().peers())
        .flatMap(Collection::stream)
        .map(Peer::store)
        .forEach(others::add);
    others.remove(store);
    others.removeAll(removed);
    return others;
  }

  private void checkStore(long other, long now) {
    var _ = lastMessages.putIfAbsent(other, new LastMessage(now, rounds));
    if (!isTimedOut(other)) {
      if (down.remove(other)) {
        callbacks.onStoreUp(other);
      }
    } else if (down.add(other)) {
      log.atInfo()
          .addKeyValue("store", other)
          .log("store liveness timeout; waking up its hibernated regions");
      callbacks.onStoreDown(other);
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
