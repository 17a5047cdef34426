package dev.cairn.store.split;

import dev.cairn.engine.replicated.RegionError;
import dev.cairn.multiraft.group.Group;
import dev.cairn.raft.ProposeResult;
import dev.cairn.store.message.SplitOutcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// A peer's splits under way, and who waits for them.
///
/// Thread: the peer's poller.
final class SplitQueue {
  private record Proposal(long index, long term, Consumer<SplitOutcome> done) {}

  private final long region;
  private final List<Consumer<SplitOutcome>> awaitingIds = new ArrayList<>();
  private final ArrayDeque<Proposal> proposed = new ArrayDeque<>();

  SplitQueue(long region) {
    this.region = region;
  }

  /// Whether no split is under way.
  boolean isEmpty() {
    return proposed.isEmpty();
  }

  /// PD is asked for the ids that this split needs.
  void awaitIds(Consumer<SplitOutcome> done) {
    awaitingIds.add(done);
  }

  /// PD has answered; false if whoever waited has been refused meanwhile.
  boolean hasIds(Consumer<SplitOutcome> done) {
    return awaitingIds.remove(done);
  }

  void propose(Group group, byte[] entry, Consumer<SplitOutcome> done) {
    switch (group.propose(entry)) {
      case ProposeResult.Accepted(var index, var term) ->
          proposed.addLast(new Proposal(index, term, done));
      case ProposeResult.NotLeader _ -> refuse(done, new RegionError.NotLeader(region, null));
      case ProposeResult.Dropped(_, var detail) ->
          refuse(done, new RegionError.ProposalDropped(detail));
    }
  }

  /// The split that stands at `index` in `term` has ended so. Whoever waits for one that stood
  /// there or before in another term hears that it was overtaken.
  void ended(long index, long term, SplitOutcome outcome) {
    while (!proposed.isEmpty() && proposed.getFirst().index() <= index) {
      var first = proposed.removeFirst();
      if (first.index() == index && first.term() == term) {
        first.done().accept(outcome);
      } else {
        refuse(first.done(), new RegionError.StaleCommand());
      }
    }
  }

  /// Nobody will be answered by applying any more.
  void abandon(RegionError error) {
    awaitingIds.forEach(done -> refuse(done, error));
    awaitingIds.clear();
    proposed.forEach(proposal -> refuse(proposal.done(), error));
    proposed.clear();
  }

  static void refuse(Consumer<SplitOutcome> done, RegionError error) {
    done.accept(new SplitOutcome.Refused(error));
  }
}
