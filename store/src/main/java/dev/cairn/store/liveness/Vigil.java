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

/// What time must not stand still for while Regions rest. Whether the other stores are alive: one
/// message a pair of stores, for all the Regions that they share. It decides whom to wake, and that
/// a leader is waited for no longer; leases rest on Raft's own messages. That PD hears of every
/// Region led here now and then, for a report may get lost; and that every other peer asks its
/// leader whether it still belongs, for the word that it was removed may get lost, too. And that
/// what was written is flushed at last.
///
/// Thread: its own loop, which nothing slow may hold up; [#heard] from any.
final class Vigil implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Vigil.class);

  /// Enough for Regions that come and go.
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

  /// When something came last, by the clock and by rounds.
  private record Heard(long nanos, int round) {
    static Heard later(Heard one, Heard other) {
      return one.nanos - other.nanos > 0 ? one : other;
    }
  }

  /// How often it speaks and how long it waits.
  ///
  /// @param interval between two messages
  /// @param patience a store silent for longer is taken for dead
  /// @param report between two reports of a Region
  /// @param flush between two flushes of the engine
  record Pace(Duration interval, Duration patience, Duration report, Duration flush) {
    int rounds(Duration duration) {
      return (int) Math.max(1, duration.toNanos() / interval.toNanos());
    }
  }

  /// What is done about Regions, whether they rest or not.
  interface Sleepers {
    /// A store is silent: whoever has a peer there wakes.
    void wakeOn(long store);

    /// The status to send to other stores.
    StoreStatus ownStatus();

    /// A store that was silent is heard again.
    void back(long store);

    /// PD shall hear how the Region led here is; that wakes nobody.
    void report(long region);

    /// The peer here, which does not lead, asks its leader whether it still belongs.
    void check(long region);

    /// What was written shall become durable.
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

  /// Something has come from that store. Any thread.
  void heard(long other) {
    heard.merge(other, new Heard(clock.monotonicNanos(), lastRound), Heard::later);
  }

  /// Whether nothing has come from that store for longer than a promise to a leader lasts. Any
  /// thread.
  ///
  /// The clock alone does not say so: when it leaps ahead, the leader's has not, and its lease
  /// still holds. A leap brings one round early, not all of them.
  boolean isSilent(long other) {
    var last = heard.get(other);
    return last != null
        && clock.monotonicNanos() - last.nanos > patienceNanos
        && lastRound - last.round >= patienceRounds;
  }

  /// That store will never be heard again: nobody speaks to it any more. Any thread.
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
      transport.send(new GroupMessage.Alive(from, new PeerRef(0, other, false), status));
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
      log.atInfo().addKeyValue("store", other).log("store is silent: its Regions wake");
      sleepers.wakeOn(other);
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
