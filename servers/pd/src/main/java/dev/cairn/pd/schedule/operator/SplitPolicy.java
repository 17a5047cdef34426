package dev.cairn.pd.schedule.operator;

/// How a leader chooses the split keys.
public enum SplitPolicy {
  /// The middle key, found by a full scan.
  SCAN,
  /// An approximate middle key.
  APPROXIMATE,
  /// The keys given in the command.
  USE_KEYS
}
