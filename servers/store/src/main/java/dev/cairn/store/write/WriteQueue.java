package dev.cairn.store.write;

import dev.cairn.engine.replicated.EntryTimes;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.metrics.RaftstoreMetrics;
import dev.cairn.raft.ProposeResult;
import dev.cairn.raft.Transition;
import dev.cairn.store.command.LogEntryCodec;
import dev.cairn.store.command.WriteCodec;
import dev.cairn.store.load.WriteLoad;
import dev.cairn.store.message.WriteRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Batches a peer's writes into log entries and tracks their callbacks until the entries commit.
///
/// While one entry is being written to the disk and the next waits for it, a third would only queue
/// behind them. So writes accumulate until then, and the busier the Region, the more writes share
/// the cost of an entry. They also accumulate while the CPU is overloaded ([Group#admitWrites]).
///
/// Thread: the peer's poller.
public final class WriteQueue {
  /// Above this, a turn's writes go into several entries, so that no single one is slow to
  /// replicate.
  private static final long ENTRY_BYTES_TARGET = 1L << 20;

  private static final long SMALL_WRITE_BYTES_MAX = ENTRY_BYTES_TARGET / 64;

  private final Group group;
  private final PendingProposals proposed;
  private final Supplier<WriteLoad> load;
  private List<WriteRequest> writes = new ArrayList<>();
  private EntryTimes nextEntryTimes = new EntryTimes();
  private long bytes;
  private long version;
  private long term;
  private long totalWrites;
  private long totalBytes;

  /// @param load supplies the current write counter, which is replaced along with the data
  public WriteQueue(Group group, RaftstoreMetrics metrics, Supplier<WriteLoad> load) {
    this.load = load;
    this.group = group;
    this.proposed = new PendingProposals(metrics);
  }

  /// Whether a pause of proposals holds this write back, unless its entry happens to be full.
  static boolean waitsForOthers(byte[] encoded) {
    return encoded.length <= SMALL_WRITE_BYTES_MAX && !WriteCodec.needsOwnEntry(encoded);
  }

  /// Adds a write that was validated against the current epoch. Rejects it if it depends on a read
  /// from another term.
  void add(WriteRequest request) {
    if (request.readTerm() != 0 && request.readTerm() != group.term()) {
      reject(List.of(request.callback()), new RegionError.StaleCommand());
      return;
    }
    boolean needsOwnEntry = WriteCodec.needsOwnEntry(request.encoded());
    boolean full = bytes + request.encoded().length > ENTRY_BYTES_TARGET;
    if (needsOwnEntry || full || request.version() != version || group.term() != term) {
      propose();
    }
    version = request.version();
    term = group.term();
    writes.add(request);
    bytes += request.encoded().length;
    if (needsOwnEntry) {
      propose();
    }
  }

  /// Proposes the batch, unless it should wait for more writes.
  public void endTurn() {
    if (!writes.isEmpty() && group.admitWrites(writes.size())) {
      propose();
    }
  }

  /// Proposes the batch under the epoch version that it was validated against, even if that has
  /// changed. It is rejected in a later term, since another leader may have written in between.
  /// Writes whose deadline has passed are dropped.
  public void propose() {
    if (writes.isEmpty()) {
      return;
    }
    var accepted = new ArrayList<byte[]>(writes.size());
    var callbacks = new ArrayList<WriteListener>(writes.size());
    long size = 0;
    for (var write : takeBatch()) {
      var stages = write.stages();
      if (stages != null && stages.isPastDeadline()) {
        stages.dropped();
        reject(List.of(write.callback()), RegionError.ServerBusy.DEADLINE_EXCEEDED);
        continue;
      }
      if (stages != null) {
        stages.writtenIn(nextEntryTimes);
      }
      accepted.add(write.encoded());
      callbacks.add(write.callback());
      size += write.encoded().length;
    }
    if (accepted.isEmpty()) {
      return;
    }
    if (group.isLeader() && group.term() != term) {
      reject(callbacks, new RegionError.StaleCommand());
      return;
    }
    totalWrites += accepted.size();
    totalBytes += size;
    load.get().count(accepted.size(), size);
    propose(LogEntryCodec.writes(version, accepted, size), callbacks);
  }

  /// The number of writes proposed since the peer was opened.
  public long totalWrites() {
    return totalWrites;
  }

  /// Their total size in bytes.
  public long totalBytes() {
    return totalBytes;
  }

  /// Records that a Region heartbeat has reported the writes proposed so far.
  public void markReported() {
    load.get().markReported();
  }

  /// Proposes an entry of another kind, after the writes collected so far.
  public ProposeResult proposeAlone(byte[] entry, WriteListener callback) {
    propose();
    return propose(entry, List.of(callback));
  }

  private ProposeResult propose(byte[] entry, List<WriteListener> callbacks) {
    var result = group.propose(entry);
    switch (result) {
      case ProposeResult.Accepted(var index, var term) -> {
        proposed.add(index, term, nextEntryTimes, callbacks);
        nextEntryTimes = new EntryTimes();
        callbacks.forEach(WriteListener::proposed);
      }
      case ProposeResult.NotLeader _ ->
          reject(callbacks, new RegionError.NotLeader(group.id(), null));
      case ProposeResult.Dropped(_, var detail) ->
          reject(callbacks, new RegionError.ProposalDropped(detail));
    }
    return result;
  }

  /// See [PendingProposals#onCommitted].
  public List<WriteListener> onCommitted(long index, long term) {
    return proposed.onCommitted(index, term);
  }

  /// Called when this peer is not the leader. After a loss of quorum it may take long until a new
  /// leader's log decides the proposed writes, so they fail as undetermined at once.
  public void onNotLeader(Transition.Cause cause) {
    // Raft rejects the proposal, which fails the batch with NotLeader.
    propose();
    if (cause == Transition.Cause.QUORUM_SILENT) {
      abandon("the leader lost its quorum");
    }
  }

  /// Fails all writes. Those not yet proposed have no effect; the others are undetermined.
  public void abandon(String reason) {
    rejectUnproposed();
    proposed.abandon(reason);
  }

  /// Fails the writes that are not proposed yet; they have no effect.
  public void rejectUnproposed() {
    reject(
        takeBatch().stream().map(WriteRequest::callback).toList(), new RegionError.StaleCommand());
  }

  private List<WriteRequest> takeBatch() {
    var batch = writes;
    writes = new ArrayList<>();
    bytes = 0;
    return batch;
  }

  private static void reject(List<WriteListener> callbacks, RegionError error) {
    var refused = new WriteOutcome.Refused(error);
    callbacks.forEach(callback -> callback.accept(refused));
  }
}
