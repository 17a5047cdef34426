package dev.cairn.rpc.placement;

import dev.cairn.base.format.ClusterFormat;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.format.MemberFormat;

/// Converts the `cairn_*_level` fields of PD's messages. An absent field means level 1. Each method
/// throws [IllegalArgumentException] if a level is invalid.
public final class FormatFields {
  private FormatFields() {}

  /// A member's report.
  public static MemberFormat member(long supported, long marked) {
    return new MemberFormat(level(supported), level(marked));
  }

  /// The cluster's levels.
  public static ClusterFormat cluster(long required, long active) {
    return new ClusterFormat(level(required), level(active));
  }

  /// The level that the cluster is rising to.
  public static FormatLevel target(long target, long required) {
    return level(target).max(level(required));
  }

  private static FormatLevel level(long number) {
    if (number != (int) number) {
      throw new IllegalArgumentException("format level " + number + " is out of range");
    }
    return number == 0 ? FormatLevel.LEVEL_1 : new FormatLevel((int) number);
  }
}
