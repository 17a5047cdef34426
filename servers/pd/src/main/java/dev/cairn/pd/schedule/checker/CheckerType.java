package dev.cairn.pd.schedule.checker;

import dev.cairn.pd.schedule.operator.Operator;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The checkers as upstream PD names them, each of which can be paused.
public enum CheckerType {
  /// Promotes learners while placement rules are disabled.
  LEARNER,
  /// Repairs and improves placement while placement rules are disabled.
  REPLICA,
  /// Repairs and improves placement while placement rules are enabled.
  RULE,
  /// Splits Regions at the boundaries of rules and labels.
  SPLIT,
  /// Merges small Regions.
  MERGE,
  /// Has no work: no checker here creates operators for Regions in a joint state.
  JOINT_STATE;

  /// The checker with this name in the HTTP API, or null.
  public static @Nullable CheckerType of(String name) {
    for (var type : values()) {
      if (type.text().equals(name)) {
        return type;
      }
    }
    return null;
  }

  /// The checker that is responsible for an operator of a [PlacementChecker].
  public static CheckerType of(Operator operator, boolean rulesEnabled) {
    if (operator.kind() == Operator.Kind.SPLIT) {
      return SPLIT;
    }
    if (rulesEnabled) {
      return RULE;
    }
    return operator.description().equals("promote-learner") ? LEARNER : REPLICA;
  }

  /// The name in the HTTP API.
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
