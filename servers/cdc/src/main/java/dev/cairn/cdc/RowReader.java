package dev.cairn.cdc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.Reads;
import dev.cairn.mvcc.read.MvccReader;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import kvproto.cdcpb.Event.LogType;
import kvproto.cdcpb.Event.Row;
import org.jspecify.annotations.Nullable;

/// Builds the rows of events, and reads their values. Throws `RecordException` if one is missing.
///
/// @param isLive false for the snapshot of a scan, all of whose commits see each other
record RowReader(Reads reads, boolean isLive) {

  static Row initialized(long skippedTs) {
    return Row.newBuilder().setType(LogType.INITIALIZED).setCairnSkippedTs(skippedTs).build();
  }

  /// @param longValue null if it has to be read
  Row prewrite(Key key, Lock lock, byte @Nullable [] longValue) {
    var row =
        row(LogType.PREWRITE, key, lock.startTs(), lock.source())
            .setGeneration(lock.generation())
            .setOpType(Row.OpType.DELETE);
    try (var reader = reader(key)) {
      if (lock.kind() == Lock.Kind.PUT) {
        row.setOpType(Row.OpType.PUT)
            .setValue(wrap(longValue != null ? longValue : reader.value(key, lock)));
      }
      return withOldValue(
          row, valueAt(reader, key, Timestamps.max(lock.startTs(), lock.forUpdateTs())));
    }
  }

  Row committed(Key key, long commitTs, WriteRecord record, byte @Nullable [] longValue) {
    var row = outcome(LogType.COMMITTED, key, commitTs, record);
    try (var reader = reader(key)) {
      row.setCairnOverlapsTxn(record.startTs() == commitTs && overlapsTxn(reader, key, commitTs));
      if (record.kind() == WriteRecord.Kind.PUT) {
        row.setValue(wrap(longValue != null ? longValue : reader.value(key, record)));
      }
      return withOldValue(row, valueAt(reader, key, commitTs - 1));
    }
  }

  /// An import ignores locks and newer versions, whose old values may have been sent already.
  private boolean overlapsTxn(MvccReader reader, Key key, long importTs) {
    if (reader.loadLock(key) != null) {
      return true;
    }
    var newest = isLive ? reader.seekWrite(key, Timestamps.MAX) : null;
    return newest != null && Timestamps.isAfter(newest.commitTs(), importTs);
  }

  static Row commit(Key key, long commitTs, WriteRecord record, long generation) {
    return outcome(LogType.COMMIT, key, commitTs, record).setGeneration(generation).build();
  }

  static Row rollback(Key key, long startTs, long source) {
    return row(LogType.ROLLBACK, key, startTs, source).build();
  }

  private static Row.Builder outcome(LogType type, Key key, long commitTs, WriteRecord record) {
    return row(type, key, record.startTs(), record.source())
        .setCommitTs(commitTs)
        .setOpType(record.kind() == WriteRecord.Kind.PUT ? Row.OpType.PUT : Row.OpType.DELETE);
  }

  private static Row.Builder row(LogType type, Key key, long startTs, long source) {
    return Row.newBuilder()
        .setType(type)
        .setKey(wrap(StoredKeys.clientKey(key)))
        .setStartTs(startTs)
        .setTxnSource(source);
  }

  /// Bounded, or the search for a new key's old value would pass over all deleted keys after it.
  private MvccReader reader(Key key) {
    return new MvccReader(reads, new KeyRange(key, Key.of(StoredKeys.version(key, 0))));
  }

  private static Row withOldValue(Row.Builder row, byte @Nullable [] value) {
    if (value != null) {
      row.setOldValue(wrap(value)).setCairnHasEmptyOldValue(value.length == 0);
    }
    return row.build();
  }

  /// A lost value counts as absent, so that it does not hold back the write that repairs its key.
  private static byte @Nullable [] valueAt(MvccReader reader, Key key, long timestamp) {
    try {
      var version = reader.getPutOrDelete(key, timestamp);
      return version != null && version.isPut() ? reader.value(key, version.record()) : null;
    } catch (RecordException _) {
      return null;
    }
  }

  private static ByteString wrap(byte[] bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes);
  }
}
