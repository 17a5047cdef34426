package dev.cairn.store.write;

import dev.cairn.engine.replicated.EntryTimes;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.measure.StepTimes;
import dev.cairn.raft.ProposeResult;
import dev.cairn.raft.Transition;
import dev.cairn.store.command.LogEntryCodec;
import dev.cairn.store.command.WriteCodec;
import dev.cairn.store.message.WriteRequest;
import java.util.ArrayList;
import java.util.List;

/// A peer's writes under way: gathered, proposed together as one log entry, answered when that
/// entry is applied.
///
/// While one entry is written to the disk and the next waits for that, a third would only queue
/// behind them. So writes gather until then, and the busier the Region, the more of them share the
/// cost of an entry.
///
/// Thread: the peer's poller.
public final class WriteQueue {
  /// Above this, a turn's writes go into several entries, so that no single one is slow to
  /// replicate.
  private static final long ENTRY_BYTES_GOAL = 1L << 20;

  private final Group group;
  private final PendingProposals proposed;
  private List<byte[]> writes = new ArrayList<>();
  private List<WriteListener> waiting = new ArrayList<>();
  private EntryTimes next = new EntryTimes();
  private long bytes;
  private long version;
  private long term;
  private long allWrites;
  private long allBytes;

  public WriteQueue(Group group, StepTimes times) {
    this.group = group;
    this.proposed = new PendingProposals(times);
  }

  /// Takes a write that was accepted under the Region's present epoch, unless it rests on what was
  /// read in another term.
  void add(WriteRequest request) {
    if (request.readTerm() != 0 && request.readTerm() != group.term()) {
      refuse(List.of(request.done()), new RegionError.StaleCommand());
      return;
    }
    boolean alone = WriteCodec.needsOwnEntry(request.encoded());
    boolean full = bytes + request.encoded().length > ENTRY_BYTES_GOAL;
    if (alone || full || request.version() != version || group.term() != term) {
      propose();
    }
    version = request.version();
    term = group.term();
    writes.add(request.encoded());
    waiting.add(request.done());
    if (request.stages() != null) {
      request.stages().writtenIn(next);
    }
    bytes += request.encoded().length;
    if (alone) {
      propose();
    }
  }

  /// Proposes what was gathered, unless it is as soon in the log if it waits for company.
  public void endTurn() {
    if (!group.isAppending()) {
      propose();
    }
  }

  /// Proposes what was gathered, under the version under which it was accepted, whatever the
  /// Region's is by now; but in no other term, for others may have written before that began.
  public void propose() {
    if (writes.isEmpty()) {
      return;
    }
    var accepted = writes;
    var askers = waiting;
    long size = bytes;
    writes = new ArrayList<>();
    waiting = new ArrayList<>();
    bytes = 0;
    if (group.leads() && group.term() != term) {
      refuse(askers, new RegionError.StaleCommand());
      return;
    }
    allWrites += accepted.size();
    allBytes += size;
    propose(LogEntryCodec.writes(version, accepted, size), askers);
  }

  /// How many writes were proposed here since the peer's start.
  public long allWrites() {
    return allWrites;
  }

  /// How large they were.
  public long allBytes() {
    return allBytes;
  }

  /// Proposes a checksum entry, after the writes collected so far.
  void proposeChecksum(WriteListener done) {
    propose();
    propose(LogEntryCodec.checksum(), List.of(done));
  }

  private void propose(byte[] entry, List<WriteListener> askers) {
    switch (group.propose(entry)) {
      case ProposeResult.Accepted(var index, var term) -> {
        proposed.add(index, term, next, askers);
        next = new EntryTimes();
        askers.forEach(WriteListener::proposed);
      }
      case ProposeResult.NotLeader _ -> refuse(askers, new RegionError.NotLeader(group.id(), null));
      case ProposeResult.Dropped(_, var detail) ->
          refuse(askers, new RegionError.ProposalDropped(detail));
    }
  }

  /// See [PendingProposals#committed].
  public List<WriteListener> committed(long index, long term) {
    return proposed.committed(index, term);
  }

  /// This peer does not lead, and takes nothing more. If that is for want of a quorum, it may be
  /// long until a leader's log tells what becomes of what was proposed: nobody is kept waiting for
  /// that.
  public void ledNoMore(Transition.Cause cause) {
    // Which refuses it, now.
    propose();
    if (cause == Transition.Cause.QUORUM_SILENT) {
      abandon("the leader lost its quorum");
    }
  }

  /// Fails all writes. Those not yet proposed have no effect; the others are undetermined.
  public void abandon(String reason) {
    refuseUnproposed();
    proposed.abandon(reason);
  }

  /// Fails the writes that are not proposed yet; they have no effect.
  public void refuseUnproposed() {
    refuse(waiting, new RegionError.StaleCommand());
    writes.clear();
    waiting.clear();
    bytes = 0;
  }

  private static void refuse(List<WriteListener> askers, RegionError error) {
    var refused = new WriteOutcome.Refused(error);
    askers.forEach(asker -> asker.accept(refused));
  }
}
