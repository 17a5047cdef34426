package dev.cairn.mvcc.read;

import dev.cairn.mvcc.record.CommitRecord;
import dev.cairn.mvcc.record.Lock;

/// A write record with its commit ts.
///
/// @param commitTs 0 if not yet committed
public record Version(long commitTs, CommitRecord record) {
  /// The version that a lock would commit, without its value.
  static Version toCome(Lock lock) {
    var kind = lock.kind() == Lock.Kind.DELETE ? CommitRecord.Kind.DELETE : CommitRecord.Kind.PUT;
    return new Version(0, CommitRecord.of(kind, lock.startTs(), null));
  }

  public boolean isPut() {
    return record.kind() == CommitRecord.Kind.PUT;
  }
}
