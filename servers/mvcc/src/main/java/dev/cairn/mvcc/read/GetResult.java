package dev.cairn.mvcc.read;

import dev.cairn.mvcc.record.Lock;

/// The result of reading one key.
public sealed interface GetResult {
  /// A value and its commit ts; 0 if it comes from a lock that the client knows is committed.
  @SuppressWarnings("ArrayRecordComponent") // read once, into a response
  record Value(byte[] bytes, long commitTs) implements GetResult {}

  /// The key does not exist.
  record NotFound() implements GetResult {
    public static final NotFound INSTANCE = new NotFound();
  }

  /// A lock whose transaction may still commit at or before the read ts.
  record Locked(Lock lock) implements GetResult {}

  /// A committed or pending version newer than the read ts, under `RcCheckTs` isolation.
  record NewerVersion(Version version) implements GetResult {}
}
