package dev.cairn.pd.metadata.raft;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.multiraft.group.Group;
import dev.cairn.raft.ProposeResult;
import dev.cairn.raft.membership.MembershipChange;
import dev.cairn.raft.membership.MembershipChange.Change;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Batches the leader's metadata changes: those queued in one poller round are proposed as one
/// entry and completed once it is applied. A proposal that Raft drops for now (during a leader
/// transfer, or with too much uncommitted) is retried in the next round.
///
/// Thread: the group's poller.
final class ProposalBatcher {
  /// A larger batch is split into several entries.
  private static final int ENTRY_BYTES_TARGET = 1 << 20;

  private record Entry(long index, long term, List<CompletableFuture<Void>> waiting) {}

  private final ArrayDeque<LeaderTerm.Proposal> queued = new ArrayDeque<>();
  private final ArrayDeque<Entry> proposed = new ArrayDeque<>();

  void add(LeaderTerm.Proposal proposal, Group group) {
    if (group.isLeader() && group.term() == proposal.term()) {
      queued.addLast(proposal);
    } else {
      fail(List.of(proposal.done()));
    }
  }

  /// Proposes the queued changes. Returns whether this member's own removal was proposed.
  boolean propose(Group group) {
    boolean removesSelf = false;
    while (!queued.isEmpty()) {
      var batch = nextBatch();
      var confChange = batch.getFirst().confChange();
      var result =
          confChange == null
              ? group.propose(concatenate(batch))
              : group.proposeConfChange(batch.getFirst().data(), confChange);
      if (result instanceof ProposeResult.Dropped(var reason, var detail)
          && reason == ProposeResult.Reason.CHANGE_REFUSED) {
        throw new IllegalStateException("Raft rejected a PD membership change: " + detail);
      }
      if (!(result instanceof ProposeResult.Accepted(var index, var term))) {
        return removesSelf;
      }
      removesSelf |= removes(confChange, group.self().id());
      batch.forEach(_ -> queued.removeFirst());
      proposed.addLast(
          new Entry(index, term, batch.stream().map(LeaderTerm.Proposal::done).toList()));
    }
    return removesSelf;
  }

  private static boolean removes(@Nullable MembershipChange change, long member) {
    return change != null
        && change.changes().contains(new Change(MembershipChange.Kind.REMOVE, member));
  }

  /// The proposals for the next entry. A conf change gets an entry of its own.
  private List<LeaderTerm.Proposal> nextBatch() {
    var batch = new ArrayList<LeaderTerm.Proposal>();
    int bytes = 0;
    for (var proposal : queued) {
      boolean isConfChange = proposal.confChange() != null;
      if (bytes > 0 && (isConfChange || bytes + proposal.data().length > ENTRY_BYTES_TARGET)) {
        break;
      }
      batch.add(proposal);
      bytes += proposal.data().length;
      if (isConfChange) {
        break;
      }
    }
    return batch;
  }

  private static byte[] concatenate(List<LeaderTerm.Proposal> batch) {
    if (batch.size() == 1) {
      return batch.getFirst().data();
    }
    byte[] entry = new byte[batch.stream().mapToInt(proposal -> proposal.data().length).sum()];
    int offset = 0;
    for (var proposal : batch) {
      System.arraycopy(proposal.data(), 0, entry, offset, proposal.data().length);
      offset += proposal.data().length;
    }
    return entry;
  }

  /// Removes and returns the futures that wait for this committed entry.
  List<CompletableFuture<Void>> takeWaiters(long index, long term) {
    var first = proposed.peekFirst();
    if (first == null || first.index() != index || first.term() != term) {
      return List.of();
    }
    proposed.removeFirst();
    return first.waiting();
  }

  /// Fails all pending proposals; called on losing leadership.
  void failAll() {
    fail(queued.stream().map(LeaderTerm.Proposal::done).toList());
    queued.clear();
    proposed.forEach(entry -> fail(entry.waiting()));
    proposed.clear();
  }

  private static void fail(List<CompletableFuture<Void>> waiting) {
    waiting.forEach(future ->
        future.completeExceptionally(
            new CairnException(
                ErrorCode.PD_NOT_LEADING,
                "not leader: leadership was lost; the change may or may not have been applied")));
  }
}
