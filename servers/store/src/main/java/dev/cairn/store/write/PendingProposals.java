package dev.cairn.store.write;

import dev.cairn.engine.replicated.EntryTimes;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.multiraft.metrics.RaftstoreMetrics;
import java.util.ArrayDeque;
import java.util.List;

/// The log entries that this peer has proposed and whose writers still wait for the result.
///
/// Writers get StaleCommand only when the log proves that their entry was replaced, and
/// Undetermined when this peer stops tracking an entry that may still be committed.
///
/// Thread: the peer's poller.
final class PendingProposals {
  private record Proposal(long index, long term, EntryTimes times, List<WriteListener> callbacks) {}

  private final RaftstoreMetrics times;

  /// Ordered by term, then index. An index repeats if the log was truncated between two terms.
  private final ArrayDeque<Proposal> proposals = new ArrayDeque<>();

  PendingProposals(RaftstoreMetrics times) {
    this.times = times;
  }

  void add(long index, long term, EntryTimes entryTimes, List<WriteListener> callbacks) {
    entryTimes.proposed(times.onProposed());
    proposals.addLast(new Proposal(index, term, entryTimes, callbacks));
  }

  /// Returns the writers of the entry committed at `index` in `term`, and fails the proposals that
  /// can no longer be committed: those up to that index, and all of earlier terms.
  List<WriteListener> onCommitted(long index, long term) {
    while (!proposals.isEmpty()) {
      var first = proposals.getFirst();
      if (first.index() > index && first.term() >= term) {
        break;
      }
      proposals.removeFirst();
      if (first.index() == index && first.term() == term) {
        first.times().committed(times.onCommitted(first.times().proposed()));
        return first.callbacks();
      }
      fail(first, new RegionError.StaleCommand());
    }
    return List.of();
  }

  /// Stops tracking all proposals. Any of them may still be committed.
  void abandon(String reason) {
    while (!proposals.isEmpty()) {
      fail(proposals.removeFirst(), new RegionError.Undetermined(reason));
    }
  }

  private void fail(Proposal proposal, RegionError error) {
    times.onAbandoned(proposal.times().proposed());
    var refused = new WriteOutcome.Refused(error);
    proposal.callbacks().forEach(listener -> listener.accept(refused));
  }
}
