package dev.cairn.pd.replica;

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
final class Proposals {
  /// A larger batch is split into several entries.
  private static final int ENTRY_BYTES_GOAL = 1 << 20;

  private record Entry(long index, long term, List<CompletableFuture<Void>> waiting) {}

  private final ArrayDeque<Tenure.Proposal> gathered = new ArrayDeque<>();
  private final ArrayDeque<Entry> proposed = new ArrayDeque<>();

  void add(Tenure.Proposal proposal, Group group) {
    if (group.isLeader() && group.term() == proposal.term()) {
      gathered.addLast(proposal);
    } else {
      fail(List.of(proposal.done()));
    }
  }

  /// Proposes the queued changes. Returns whether this member's own removal was proposed.
  boolean propose(Group group) {
    boolean leaves = false;
    while (!gathered.isEmpty()) {
      var some = next();
      var members = some.getFirst().members();
      var result =
          members == null
              ? group.propose(join(some))
              : group.proposeConfChange(some.getFirst().data(), members);
      if (result instanceof ProposeResult.Dropped(var reason, var detail)
          && reason == ProposeResult.Reason.CHANGE_REFUSED) {
        throw new IllegalStateException("Raft rejected a PD membership change: " + detail);
      }
      if (!(result instanceof ProposeResult.Accepted(var index, var term))) {
        return leaves;
      }
      leaves |= removes(members, group.self().id());
      some.forEach(_ -> gathered.removeFirst());
      proposed.addLast(new Entry(index, term, some.stream().map(Tenure.Proposal::done).toList()));
    }
    return leaves;
  }

  private static boolean removes(@Nullable MembershipChange change, long member) {
    return change != null
        && change.changes().contains(new Change(MembershipChange.Kind.REMOVE, member));
  }

  /// The proposals for the next entry. A conf change gets an entry of its own.
  private List<Tenure.Proposal> next() {
    var some = new ArrayList<Tenure.Proposal>();
    int bytes = 0;
    for (var one : gathered) {
      boolean alone = one.members() != null;
      if (bytes > 0 && (alone || bytes + one.data().length > ENTRY_BYTES_GOAL)) {
        break;
      }
      some.add(one);
      bytes += one.data().length;
      if (alone) {
        break;
      }
    }
    return some;
  }

  private static byte[] join(List<Tenure.Proposal> some) {
    if (some.size() == 1) {
      return some.getFirst().data();
    }
    byte[] entry = new byte[some.stream().mapToInt(one -> one.data().length).sum()];
    int at = 0;
    for (var one : some) {
      System.arraycopy(one.data(), 0, entry, at, one.data().length);
      at += one.data().length;
    }
    return entry;
  }

  /// Removes and returns the futures that wait for this committed entry.
  List<CompletableFuture<Void>> committed(long index, long term) {
    var first = proposed.peekFirst();
    if (first == null || first.index() != index || first.term() != term) {
      return List.of();
    }
    proposed.removeFirst();
    return first.waiting();
  }

  /// Fails all pending proposals; called on losing leadership.
  void abandon() {
    fail(gathered.stream().map(Tenure.Proposal::done).toList());
    gathered.clear();
    proposed.forEach(entry -> fail(entry.waiting()));
    proposed.clear();
  }

  private static void fail(List<CompletableFuture<Void>> waiting) {
    waiting.forEach(one ->
        one.completeExceptionally(
            new CairnException(
                ErrorCode.PD_NOT_LEADING,
                "not leader: leadership was lost; the change may or may not have been applied")));
  }
}
