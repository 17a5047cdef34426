package dev.cairn.mvcc.command;

/// A command needs a max_ts that is synced with PD, and has no alternative. It writes nothing, and
/// the client may retry it.
public final class MaxTsNotSyncedException extends RuntimeException {
  MaxTsNotSyncedException() {
    super("max_ts is not synced: no timestamp from PD", null, false, false);
  }
}
