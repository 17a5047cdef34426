package dev.cairn.pd.schedule.operator;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import java.util.List;

/// A command that PD sends to a Region's leader to carry out an operator step.
///
/// @param epoch the epoch that the leader reported
public record ScheduleCommand(long regionId, Epoch epoch, Peer leader, Action action) {
  /// The requested action.
  public sealed interface Action {
    /// Adds `peer` as a learner.
    record AddLearner(Peer peer) implements Action {}

    /// Promotes a learner. `peer` carries the new role.
    record AddVoter(Peer peer) implements Action {}

    /// Promotes one peer and demotes another in one joint conf change. Both carry their new roles.
    record ChangePeerV2(Peer voter, Peer learner) implements Action {}

    /// Removes `peer`.
    record RemovePeer(Peer peer) implements Action {}

    /// Merges the Region into `target`, whose epoch must still match.
    record Merge(Region target) implements Action {}

    /// Transfers leadership to the voter `peer`.
    record TransferLeader(Peer peer) implements Action {}

    /// Splits the Region. `keys` applies only to [SplitPolicy#USE_KEYS].
    record Split(SplitPolicy policy, List<Key> keys) implements Action {
      public Split {
        keys = List.copyOf(keys);
      }
    }
  }
}
