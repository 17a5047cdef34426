package dev.cairn.cluster.plan;

import java.util.List;

/// What a command wants to reach, one step at a time.
public interface Goal {
  /// The cluster of the topology.
  Goal TOPOLOGY =
      new Goal() {
        @Override
        public Step next(Observation seen) {
          return Planner.next(seen);
        }

        @Override
        public List<String> changes(Observation seen) {
          return seen.changes();
        }
      };

  Step next(Observation seen);

  /// What is left to do, for a person to confirm.
  List<String> changes(Observation seen);

  /// The servers that those changes take out of the cluster.
  default List<Server> removals(Observation seen) {
    return seen.surplus();
  }
}
