package dev.cairn.store.split;

import dev.cairn.engine.replicated.RegionError;
import dev.cairn.multiraft.group.Group;
import dev.cairn.raft.ProposeResult;
import dev.cairn.store.message.SplitOutcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Tracks a peer's pending splits and their callbacks.
///
/// Thread: the peer's poller.
final class SplitQueue {
  private record Proposal(long index, long term, Consumer<SplitOutcome> callback) {}

  private final long region;
  private final List<Consumer<SplitOutcome>> awaitingIds = new ArrayList<>();
  private final ArrayDeque<Proposal> proposed = new ArrayDeque<>();

  SplitQueue(long region) {
    this.region = region;
  }

  /// Whether no split is proposed; those that wait for ids do not count.
  boolean isEmpty() {
    return proposed.isEmpty();
  }

  /// Records a split that waits for ids from PD.
  void awaitIds(Consumer<SplitOutcome> callback) {
    awaitingIds.add(callback);
  }

  /// Records PD's response. Returns false if the split has failed in the meantime.
  boolean onIdsAllocated(Consumer<SplitOutcome> callback) {
    return awaitingIds.remove(callback);
  }

  void propose(Group group, byte[] entry, Consumer<SplitOutcome> callback) {
    switch (group.propose(entry)) {
      case ProposeResult.Accepted(var index, var term) ->
          proposed.addLast(new Proposal(index, term, callback));
      case ProposeResult.NotLeader _ -> reject(callback, new RegionError.NotLeader(region, null));
      case ProposeResult.Dropped(_, var detail) ->
          reject(callback, new RegionError.ProposalDropped(detail));
    }
  }

  /// Completes the split at `index` in `term`. Other proposals up to that index were overwritten,
  /// and fail with StaleCommand.
  void complete(long index, long term, SplitOutcome outcome) {
    while (!proposed.isEmpty() && proposed.getFirst().index() <= index) {
      var first = proposed.removeFirst();
      if (first.index() == index && first.term() == term) {
        first.callback().accept(outcome);
      } else {
        reject(first.callback(), new RegionError.StaleCommand());
      }
    }
  }

  /// Fails all pending splits.
  void failAll(RegionError error) {
    awaitingIds.forEach(callback -> reject(callback, error));
    awaitingIds.clear();
    proposed.forEach(proposal -> reject(proposal.callback(), error));
    proposed.clear();
  }

  static void reject(Consumer<SplitOutcome> callback, RegionError error) {
    callback.accept(new SplitOutcome.Refused(error));
  }
}
