package dev.cairn.mvcc.read;

import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.WriteRecord;

/// A write record with its commit ts.
///
/// @param commitTs 0 if not yet committed
public record Version(long commitTs, WriteRecord record) {
  /// The version that a lock would commit, without its value.
  static Version pending(Lock lock) {
    var kind = lock.kind() == Lock.Kind.DELETE ? WriteRecord.Kind.DELETE : WriteRecord.Kind.PUT;
    return new Version(0, WriteRecord.of(kind, lock.startTs(), null));
  }

  /// Whether it is a put or delete that a read at `timestamp` may use.
  boolean isChangeAt(long timestamp) {
    return record.kind().isChange() && record.isValidAt(timestamp);
  }

  public boolean isPut() {
    return record.kind() == WriteRecord.Kind.PUT;
  }
}
