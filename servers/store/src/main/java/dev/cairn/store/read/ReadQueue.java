package dev.cairn.store.read;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loops;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.multiraft.group.Group;
import dev.cairn.store.message.ReadMessage;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.peer.ReadDelegate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Serves reads that no lease covers, by read index (Ongaro's thesis, 6.4). The reads of one turn
/// share a request, wait until this peer has applied its index, and then run on the read pool.
///
/// Thread: the peer's poller.
public final class ReadQueue {
  private static final class Batch {
    final long id;
    final long startedNanos;
    final List<ReadMessage.ReadIndex> reads;
    long index = -1;

    Batch(long id, long startedNanos, List<ReadMessage.ReadIndex> reads) {
      this.id = id;
      this.startedNanos = startedNanos;
      this.reads = reads;
    }
  }

  private final LocalPeer peer;
  private final Group group;
  private final long timeoutNanos;
  private final Clock clock;
  private final Loops.Pool pool;
  private final ArrayDeque<Batch> batches = new ArrayDeque<>();
  private List<ReadMessage.ReadIndex> unsent = new ArrayList<>();
  private long nextId = 1;

  public ReadQueue(LocalPeer peer) {
    this.peer = peer;
    this.group = peer.group();
    var services = peer.services();
    this.timeoutNanos = services.raftstore().readTimeout().toNanos();
    this.clock = services.clock();
    this.pool = services.readPool();
  }

  public void handle(ReadMessage message) {
    switch (message) {
      case ReadMessage.ReadIndex read -> add(read);
      case ReadMessage.Blocked(var id, var lock) ->
          onDropped(id, new RegionError.ReadHeld(group.id(), lock));
    }
  }

  private void add(ReadMessage.ReadIndex read) {
    var error =
        peer.isStopped()
            ? new RegionError.RegionNotFound(group.id())
            : peer.delegate().checkNotMerging();
    if (error == null) {
      unsent.add(read);
    } else {
      reject(read, error);
    }
  }

  /// Sends one read index request for this turn's reads, and a separate one for each read whose
  /// locks the leader must check. The leader batches concurrent follower requests anyway.
  public void endTurn() {
    if (unsent.isEmpty()) {
      return;
    }
    var all = unsent;
    unsent = new ArrayList<>();
    var plain = all.stream().filter(read -> read.intent() == null).toList();
    if (!plain.isEmpty()) {
      requestReadIndex(plain);
    }
    all.stream()
        .filter(read -> read.intent() != null)
        .forEach(read -> requestReadIndex(List.of(read)));
  }

  private void requestReadIndex(List<ReadMessage.ReadIndex> reads) {
    var batch = new Batch(nextId++, clock.monotonicNanos(), reads);
    batches.addLast(batch);
    group.readIndex(batch.id);
  }

  /// What the leader must check for locks for request `id`, or null.
  public @Nullable ReadIntent intent(long id) {
    for (var batch : batches) {
      if (batch.id == id) {
        return batch.reads.getFirst().intent();
      }
    }
    return null;
  }

  /// Records the read index of request `id`; its reads are served once that is applied.
  public void onReadIndex(long id, long index) {
    for (var batch : batches) {
      if (batch.id == id) {
        batch.index = index;
      }
    }
    serve(group.applied());
    if (!batches.isEmpty()) {
      group.watchApplied();
    }
  }

  /// Serves the reads whose read index is at most `applied`.
  public void serve(long applied) {
    var delegate = peer.delegate();
    batches.removeIf(batch -> {
      if (batch.index < 0 || batch.index > applied) {
        return false;
      }
      batch.reads.forEach(read -> serve(read, delegate));
      return true;
    });
  }

  private void serve(ReadMessage.ReadIndex read, ReadDelegate delegate) {
    if (read.version() != delegate.region().epoch().version()) {
      reject(read, new RegionError.EpochNotMatch(List.of(delegate.region())));
      return;
    }
    var granted = new ReadOutcome.Granted(delegate);
    if (!pool.tryExecute(() -> read.callback().accept(granted))) {
      reject(read, new RegionError.ServerBusy("read pool is full", 20));
    }
  }

  /// Fails the reads of request `id`.
  public void onDropped(long id, RegionError error) {
    batches.removeIf(batch -> {
      if (batch.id != id) {
        return false;
      }
      batch.reads.forEach(read -> reject(read, error));
      return true;
    });
  }

  /// Fails the requests that have timed out.
  public void failTimedOut() {
    long now = clock.monotonicNanos();
    while (!batches.isEmpty() && now - batches.getFirst().startedNanos > timeoutNanos) {
      var batch = batches.removeFirst();
      var error = new RegionError.ReadIndexNotReady(group.id(), "timed out waiting for a quorum");
      batch.reads.forEach(read -> reject(read, error));
    }
  }

  /// Fails all pending reads.
  public void failAll(RegionError error) {
    unsent.forEach(read -> reject(read, error));
    unsent.clear();
    batches.forEach(batch -> batch.reads.forEach(read -> reject(read, error)));
    batches.clear();
  }

  private static void reject(ReadMessage.ReadIndex read, RegionError error) {
    read.callback().accept(new ReadOutcome.Refused(error));
  }

  public boolean isEmpty() {
    return batches.isEmpty() && unsent.isEmpty();
  }
}
