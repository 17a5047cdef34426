package dev.cairn.raft.log;

/// The type of a log entry.
public enum EntryKind {
  /// State machine data; if empty, a new leader's no-op entry.
  NORMAL,
  /// A conf change; if empty, it leaves the joint configuration.
  CHANGE
}
