package dev.cairn.store.liveness;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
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
/// Thread: its own loop, which nothing slow may share; [#heard] from any.
final class Vigil implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Vigil.class);

  /// How many rounds pass between updates of the set of monitored stores.
  private static final int REFRESH_ROUNDS = 8;

  private final long store;
  private final Clock clock;
  private final Loop loop;
  private final RegionMap regions;
  private final Transport transport;
  private final Sleepers sleepers;
  private final int slices;
  private final int flushRounds;
  private final Duration interval;
  private final long patienceNanos;
  private final int patienceRounds;
  private final Map<Long, Heard> heard = new ConcurrentHashMap<>();
  private final Set<Long> removed = ConcurrentHashMap.newKeySet();
  private final Set<Long> dead = new HashSet<>();
  private Set<Long> watched = Set.of();
  private int rounds;
  private volatile int lastRound;

  /// The time and the round of a store's last message.
  private record Heard(long nanos, int round) {
    static Heard later(Heard one, Heard other) {
      return one.nanos - other.nanos > 0 ? one : other;
    }
  }

  /// The monitor's intervals.
  ///
  /// @param interval between two liveness messages
  /// @param patience a store that sends nothing for longer counts as down
  /// @param report between two heartbeats of a Region
  /// @param flush between two engine flushes
  record Pace(Duration interval, Duration patience, Duration report, Duration flush) {
    int rounds(Duration duration) {
      return (int) Math.max(1, duration.toNanos() / interval.toNanos());
    }
  }

  /// The actions that the monitor triggers, for hibernated and active Regions alike.
  interface Sleepers {
    /// A store has timed out or was removed; the Regions with a peer on it must wake up.
    void wakeOn(long store);

    /// The status to send to other stores.
    StoreStatus ownStatus();

    /// A store that was down has sent a message again.
    void back(long store);

    /// Sends a heartbeat for a Region led here, without waking it up.
    void report(long region);

    /// Makes a follower ask its leader whether it is a stale peer.
    void check(long region);

    /// Requests an engine flush.
    void flush();
  }

  Vigil(
      long store,
      Clock clock,
      Loop loop,
      RegionMap regions,
      Transport transport,
      Pace pace,
      Sleepers sleepers) {
    this.store = store;
    this.clock = clock;
    this.loop = loop;
    this.regions = regions;
    this.transport = transport;
    this.sleepers = sleepers;
    this.slices = pace.rounds(pace.report());
    this.flushRounds = pace.rounds(pace.flush());
    this.interval = pace.interval();
    this.patienceNanos = pace.patience().toNanos();
    this.patienceRounds = pace.rounds(pace.patience()) + 1;
  }

  void start() {
    loop.execute(this::round);
  }

  /// Records a message from `other`. Any thread.
  void heard(long other) {
    heard.merge(other, new Heard(clock.monotonicNanos(), lastRound), Heard::later);
  }

  /// Whether `other` has sent nothing for longer than any lease granted to a leader there. Any
  /// thread.
  ///
  /// The clock alone is not enough: if it jumps ahead, the leader's has not, and its lease is still
  /// valid. A jump makes only one round early, so the rounds are counted too.
  boolean isSilent(long other) {
    var last = heard.get(other);
    return last != null
        && clock.monotonicNanos() - last.nanos > patienceNanos
        && lastRound - last.round >= patienceRounds;
  }

  /// Stops monitoring a store that was removed from the cluster. Any thread.
  void removed(long other) {
    removed.add(other);
    loop.execute(() -> {
      if (watched.contains(other) && dead.add(other)) {
        sleepers.wakeOn(other);
      }
    });
  }

  private void round() {
    if (rounds++ % REFRESH_ROUNDS == 0) {
      watched = others();
      heard.keySet().retainAll(watched);
    }
    lastRound = rounds;
    long now = clock.monotonicNanos();
    sendStatus();
    watched.forEach(other -> judge(other, now));
    lookAtSome();
    if (rounds % flushRounds == 0) {
      sleepers.flush();
    }
    loop.schedule(interval, this::round);
  }

  private void sendStatus() {
    var status = sleepers.ownStatus();
    var from = new PeerRef(0, store, false);
    for (long other : watched) {
      transport.send(new GroupMessage.StoreAlive(from, new PeerRef(0, other, false), status));
    }
    transport.flush();
  }

  /// Sends the status after every sample while the disk is not fully healthy, so that no store acts
  /// on an outdated comparison. Any thread.
  void onSample(DiskState disk) {
    if (disk.score() > 1) {
      loop.execute(this::sendStatus);
    }
  }

  private void lookAtSome() {
    for (var serving : regions.all()) {
      long id = serving.region().id();
      if (Math.floorMod(id, slices) != rounds % slices) {
        continue;
      }
      if (serving.standing().leads()) {
        sleepers.report(id);
      } else {
        sleepers.check(id);
      }
    }
  }

  private Set<Long> others() {
    var others = new TreeSet<Long>();
    regions.all().stream()
        .map(serving -> serving.region().peers())
        .flatMap(Collection::stream)
        .map(Peer::store)
        .forEach(others::add);
    others.remove(store);
    others.removeAll(removed);
    return others;
  }

  private void judge(long other, long now) {
    var _ = heard.putIfAbsent(other, new Heard(now, rounds));
    if (!isSilent(other)) {
      if (dead.remove(other)) {
        sleepers.back(other);
      }
    } else if (dead.add(other)) {
      log.atInfo()
          .addKeyValue("store", other)
          .log("store liveness timeout; waking up its hibernated regions");
      sleepers.wakeOn(other);
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
