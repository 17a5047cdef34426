package dev.cairn.store.peer;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loops;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.multiraft.group.Group;
import dev.cairn.store.read.Serving;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads that no lease covers: those of a turn share one round of messages (ReadIndex, Ongaro's
/// thesis 6.4), then wait until this peer has applied as far as that round says, then go to the
/// read pool.
///
/// Thread: the peer's poller.
final class ReadQueue {
  private static final class Round {
    final long id;
    final long startedNanos;
    final List<PeerCommand.Read> askers;
    long index = -1;

    Round(long id, long startedNanos, List<PeerCommand.Read> askers) {
      this.id = id;
      this.startedNanos = startedNanos;
      this.askers = askers;
    }
  }

  private final long region;
  private final long timeoutNanos;
  private final Clock clock;
  private final Loops.Pool pool;
  private final ArrayDeque<Round> rounds = new ArrayDeque<>();
  private List<PeerCommand.Read> gathered = new ArrayList<>();
  private long nextId = 1;

  ReadQueue(long region, PeerServices services) {
    this.region = region;
    this.timeoutNanos = services.config().readTimeout().toNanos();
    this.clock = services.clock();
    this.pool = services.readPool();
  }

  /// Takes a read, unless there is a reason to refuse it.
  void add(PeerCommand.Read read, @Nullable RegionError refusal) {
    if (refusal == null) {
      gathered.add(read);
    } else {
      refuse(read, refusal);
    }
  }

  /// Starts a round for what was gathered in this turn, and one more for each read of which the
  /// leader is to know. What a follower asks meanwhile shares the leader's messages anyway.
  void ask(Group group) {
    if (gathered.isEmpty()) {
      return;
    }
    var all = gathered;
    gathered = new ArrayList<>();
    var plain = all.stream().filter(read -> read.intent() == null).toList();
    if (!plain.isEmpty()) {
      ask(plain, group);
    }
    all.stream().filter(read -> read.intent() != null).forEach(read -> ask(List.of(read), group));
  }

  private void ask(List<PeerCommand.Read> reads, Group group) {
    var round = new Round(nextId++, clock.monotonicNanos(), reads);
    rounds.addLast(round);
    group.readIndex(round.id);
  }

  /// What the leader is to know of that round, or null.
  @Nullable ReadIntent intent(long id) {
    for (var round : rounds) {
      if (round.id == id) {
        return round.askers.getFirst().intent();
      }
    }
    return null;
  }

  /// The round is answered: its reads may be served once `index` is applied.
  void ready(long id, long index, Group group, Serving serving) {
    for (var round : rounds) {
      if (round.id == id) {
        round.index = index;
      }
    }
    serve(group.applied(), serving);
    if (!rounds.isEmpty()) {
      group.watchApplied();
    }
  }

  /// Serves what may be served now that `applied` is applied.
  void serve(long applied, Serving serving) {
    rounds.removeIf(round -> {
      if (round.index < 0 || round.index > applied) {
        return false;
      }
      round.askers.forEach(asker -> serve(asker, serving));
      return true;
    });
  }

  private void serve(PeerCommand.Read asker, Serving serving) {
    if (asker.version() != serving.region().epoch().version()) {
      refuse(asker, new RegionError.EpochNotMatch(List.of(serving.region())));
      return;
    }
    var granted = new ReadOutcome.Granted(serving);
    if (!pool.tryExecute(() -> asker.ready().accept(granted))) {
      refuse(asker, new RegionError.ServerBusy("read pool is full", 20));
    }
  }

  /// The round came to nothing.
  void dropped(long id, RegionError error) {
    rounds.removeIf(round -> {
      if (round.id != id) {
        return false;
      }
      round.askers.forEach(asker -> refuse(asker, error));
      return true;
    });
  }

  /// Gives up on rounds whose messages seem lost.
  void expire() {
    long now = clock.monotonicNanos();
    while (!rounds.isEmpty() && now - rounds.getFirst().startedNanos > timeoutNanos) {
      var round = rounds.removeFirst();
      var error = new RegionError.ReadIndexNotReady(region, "no quorum answered in time");
      round.askers.forEach(asker -> refuse(asker, error));
    }
  }

  /// Refuses everything.
  void abandon(RegionError error) {
    gathered.forEach(asker -> refuse(asker, error));
    gathered.clear();
    rounds.forEach(round -> round.askers.forEach(asker -> refuse(asker, error)));
    rounds.clear();
  }

  private static void refuse(PeerCommand.Read asker, RegionError error) {
    asker.ready().accept(new ReadOutcome.Refused(error));
  }

  /// Whether a read waits.
  boolean isEmpty() {
    return rounds.isEmpty() && gathered.isEmpty();
  }
}
