package dev.cairn.store.read;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loops;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.multiraft.group.Group;
import dev.cairn.store.message.ReadMessage;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.peer.Serving;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Serves reads that no lease covers, by read index (Ongaro's thesis, 6.4). The reads of one turn
/// share a request, wait until this peer has applied its index, and then run on the read pool.
///
/// Thread: the peer's poller.
public final class ReadQueue {
  private static final class Round {
    final long id;
    final long startedNanos;
    final List<ReadMessage.ReadIndex> askers;
    long index = -1;

    Round(long id, long startedNanos, List<ReadMessage.ReadIndex> askers) {
      this.id = id;
      this.startedNanos = startedNanos;
      this.askers = askers;
    }
  }

  private final LocalPeer peer;
  private final Group group;
  private final long timeoutNanos;
  private final Clock clock;
  private final Loops.Pool pool;
  private final ArrayDeque<Round> rounds = new ArrayDeque<>();
  private List<ReadMessage.ReadIndex> gathered = new ArrayList<>();
  private long nextId = 1;

  public ReadQueue(LocalPeer peer) {
    this.peer = peer;
    this.group = peer.group();
    var services = peer.services();
    this.timeoutNanos = services.config().readTimeout().toNanos();
    this.clock = services.clock();
    this.pool = services.readPool();
  }

  public void handle(ReadMessage message) {
    switch (message) {
      case ReadMessage.ReadIndex read -> add(read);
      case ReadMessage.Blocked(var id, var lock) ->
          dropped(id, new RegionError.ReadHeld(group.id(), lock));
    }
  }

  private void add(ReadMessage.ReadIndex read) {
    var refusal =
        peer.isStopped()
            ? new RegionError.RegionNotFound(group.id())
            : peer.delegate().refuseInMerge();
    if (refusal == null) {
      gathered.add(read);
    } else {
      refuse(read, refusal);
    }
  }

  /// Sends one read index request for this turn's reads, and a separate one for each read whose
  /// locks the leader must check. The leader batches concurrent follower requests anyway.
  public void endTurn() {
    if (gathered.isEmpty()) {
      return;
    }
    var all = gathered;
    gathered = new ArrayList<>();
    var plain = all.stream().filter(read -> read.intent() == null).toList();
    if (!plain.isEmpty()) {
      ask(plain);
    }
    all.stream().filter(read -> read.intent() != null).forEach(read -> ask(List.of(read)));
  }

  private void ask(List<ReadMessage.ReadIndex> reads) {
    var round = new Round(nextId++, clock.monotonicNanos(), reads);
    rounds.addLast(round);
    group.readIndex(round.id);
  }

  /// What the leader must check for locks for request `id`, or null.
  public @Nullable ReadIntent intent(long id) {
    for (var round : rounds) {
      if (round.id == id) {
        return round.askers.getFirst().intent();
      }
    }
    return null;
  }

  /// Records the read index of request `id`; its reads are served once that is applied.
  public void ready(long id, long index) {
    for (var round : rounds) {
      if (round.id == id) {
        round.index = index;
      }
    }
    serve(group.applied());
    if (!rounds.isEmpty()) {
      group.watchApplied();
    }
  }

  /// Serves the reads whose read index is at most `applied`.
  public void serve(long applied) {
    var serving = peer.delegate();
    rounds.removeIf(round -> {
      if (round.index < 0 || round.index > applied) {
        return false;
      }
      round.askers.forEach(asker -> serve(asker, serving));
      return true;
    });
  }

  private void serve(ReadMessage.ReadIndex asker, Serving serving) {
    if (asker.version() != serving.region().epoch().version()) {
      refuse(asker, new RegionError.EpochNotMatch(List.of(serving.region())));
      return;
    }
    var granted = new ReadOutcome.Granted(serving);
    if (!pool.tryExecute(() -> asker.callback().accept(granted))) {
      refuse(asker, new RegionError.ServerBusy("read pool is full", 20));
    }
  }

  /// Fails the reads of request `id`.
  public void dropped(long id, RegionError error) {
    rounds.removeIf(round -> {
      if (round.id != id) {
        return false;
      }
      round.askers.forEach(asker -> refuse(asker, error));
      return true;
    });
  }

  /// Fails the requests that have timed out.
  public void expire() {
    long now = clock.monotonicNanos();
    while (!rounds.isEmpty() && now - rounds.getFirst().startedNanos > timeoutNanos) {
      var round = rounds.removeFirst();
      var error = new RegionError.ReadIndexNotReady(group.id(), "timed out waiting for a quorum");
      round.askers.forEach(asker -> refuse(asker, error));
    }
  }

  /// Fails all pending reads.
  public void abandon(RegionError error) {
    gathered.forEach(asker -> refuse(asker, error));
    gathered.clear();
    rounds.forEach(round -> round.askers.forEach(asker -> refuse(asker, error)));
    rounds.clear();
  }

  private static void refuse(ReadMessage.ReadIndex asker, RegionError error) {
    asker.callback().accept(new ReadOutcome.Refused(error));
  }

  public boolean isEmpty() {
    return rounds.isEmpty() && gathered.isEmpty();
  }
}
