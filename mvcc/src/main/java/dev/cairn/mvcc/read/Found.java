package dev.cairn.mvcc.read;

import dev.cairn.mvcc.record.Lock;

/// The result of reading one key.
public sealed interface Found {
  /// A value and its commit ts; 0 if it comes from a lock that the client knows is committed.
  @SuppressWarnings("ArrayRecordComponent") // read once, into a response
  record Value(byte[] bytes, long commitTs) implements Found {}

  /// The key does not exist.
  record Nothing() implements Found {
    public static final Nothing INSTANCE = new Nothing();
  }

  /// A lock whose transaction may still commit at or before the read ts.
  record Locked(Lock lock) implements Found {}

  /// A committed or pending version newer than the read ts, under `RcCheckTs` isolation.
  record Newer(Version version) implements Found {}
}
