package dev.cairn.raft.quorum;

import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

/// A joint quorum: a majority of the incoming voters and, in a joint configuration, also a majority
/// of the outgoing voters (Raft paper section 6).
///
/// @param outgoing empty outside a joint configuration
public record Joint(Majority incoming, Majority outgoing) {
  /// The quorum of these two sets.
  public static Joint of(PeerSet incoming, PeerSet outgoing) {
    return new Joint(new Majority(incoming), new Majority(outgoing));
  }

  /// The highest index that both majorities have reached.
  public long committed(LongUnaryOperator reached) {
    return Math.min(incoming.committed(reached), outgoing.committed(reached));
  }

  /// Won if both majorities are won; lost as soon as either is lost.
  public VoteResult result(LongFunction<Vote> vote) {
    VoteResult first = incoming.result(vote);
    VoteResult second = outgoing.result(vote);
    if (first == second) {
      return first;
    }
    boolean lost = first == VoteResult.LOST || second == VoteResult.LOST;
    return lost ? VoteResult.LOST : VoteResult.PENDING;
  }

  /// Whether a majority of each half satisfies the predicate.
  public boolean has(LongPredicate predicate) {
    return incoming.has(predicate) && outgoing.has(predicate);
  }
}
