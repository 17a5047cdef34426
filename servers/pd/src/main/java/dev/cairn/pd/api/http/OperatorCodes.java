package dev.cairn.pd.api.http;

import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.schedule.operator.OperatorStatus;

/// Upstream's numeric codes for operator kinds and states. Kinds are bit flags, as an operator can
/// have several.
final class OperatorCodes {
  private static final int ADMIN = 1;
  private static final int MERGE = 1 << 1;
  private static final int REPLICA = 1 << 3;
  private static final int SPLIT = 1 << 4;
  private static final int HOT_REGION = 1 << 5;
  private static final int REGION = 1 << 6;
  private static final int LEADER = 1 << 7;

  private OperatorCodes() {}

  static int of(Operator.Kind kind) {
    return switch (kind) {
      case REPLICA -> REPLICA;
      case MERGE -> MERGE;
      case SPLIT -> SPLIT;
      case SCATTER -> ADMIN | REGION | LEADER;
      case ADMIN -> ADMIN;
      case HOT_REGION -> HOT_REGION;
      case REGION -> REGION;
      case LEADER -> LEADER;
    };
  }

  static int of(OperatorStatus.State state) {
    return switch (state) {
      case RUNNING -> 1;
      case SUCCESS -> 2;
      case CANCEL -> 3;
      case REPLACE -> 4;
      case TIMEOUT -> 6;
    };
  }
}
