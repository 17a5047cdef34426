package dev.cairn.multiraft.group;

import dev.cairn.engine.raftlog.LogEntry;
import dev.cairn.raft.log.EntryKind;

/// Interprets the log entries of a group that is not running.
public final class StoredEntries {
  private StoredEntries() {}

  public static EntryKind kind(LogEntry entry) {
    return GroupLog.kind(entry);
  }
}
