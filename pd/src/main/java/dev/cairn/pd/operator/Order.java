package dev.cairn.pd.operator;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import java.util.List;

/// A command that PD sends to a Region's leader to carry out an operator step.
///
/// @param epoch the epoch that the leader reported
public record Order(long regionId, Epoch epoch, Peer leader, Command command) {
  /// The requested action.
  public sealed interface Command {
    /// Adds `peer` as a learner.
    record AddLearner(Peer peer) implements Command {}

    /// Promotes a learner. `peer` carries the new role.
    record AddVoter(Peer peer) implements Command {}

    /// Promotes one peer and demotes another in one joint conf change. Both carry their new roles.
    record Swap(Peer voter, Peer learner) implements Command {}

    /// Removes `peer`.
    record Remove(Peer peer) implements Command {}

    /// Merges the Region into `target`, whose epoch must still match.
    record Merge(Region target) implements Command {}

    /// Transfers leadership to the voter `peer`.
    record Transfer(Peer peer) implements Command {}

    /// Splits the Region. `keys` applies only to [SplitPolicy#USE_KEYS].
    record Split(SplitPolicy policy, List<Key> keys) implements Command {
      public Split {
        keys = List.copyOf(keys);
      }
    }
  }
}
