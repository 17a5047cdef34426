package dev.cairn.mvcc.gc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Selects the versions that no read at or after the safe point can see. It takes write records in
/// engine order, newest first within a key:
///
/// | commit ts | record | action |
/// |---|---|---|
/// | after the safe point | any | keep |
/// | at or before it | lock or rollback | delete |
/// | | newest change is a put | keep: a read at the safe point sees it |
/// | | newest change is a delete | delete, after all older records |
/// | | corrupt, and no newer change hides it | keep: it awaits a repair |
/// | | anything older | delete, with its value |
///
/// A delete record goes last, or the older version would reappear. So does a put that readers skip
/// because of its GC fence (see [WriteRecord]).
///
/// Rollback records are safe to delete: a request that late finds its primary key already decided.
final class GcFilter {
  private final GcSafePoints safePoints;
  private final List<Mutation> deletions = new ArrayList<>();
  private @Nullable Key key;
  private long safePoint;
  private boolean removeOlder;
  private List<Mutation> deferred = List.of();
  private long dueTs = GarbageIndex.NEVER;
  private long newRecords;

  /// The state of a partly scanned key.
  ///
  /// @param removeOlder whether all its remaining records are deleted
  /// @param deferred the deletions deferred until after them
  record KeyState(Key key, boolean removeOlder, List<Mutation> deferred) {}

  /// Resumes the key of `resumeFrom`, if not null.
  GcFilter(GcSafePoints safePoints, @Nullable KeyState resumeFrom) {
    this.safePoints = safePoints;
    if (resumeFrom != null) {
      startKey(resumeFrom.key());
      this.removeOlder = resumeFrom.removeOlder();
      this.deferred = resumeFrom.deferred();
    }
  }

  /// The deletions so far, in order.
  List<Mutation> deletions() {
    return deletions;
  }

  /// The lowest safe point at which the records kept since the last call may include garbage.
  long takeDueTs() {
    long taken = dueTs;
    dueTs = GarbageIndex.NEVER;
    return taken;
  }

  /// The number of records since the last call that are newer than the safe point.
  long takeNewRecords() {
    long taken = newRecords;
    newRecords = 0;
    return taken;
  }

  /// The state to resume from, or null.
  @Nullable KeyState keyState() {
    return key == null ? null : new KeyState(key, removeOlder, deferred);
  }

  /// Ends the current key and emits its deferred deletions.
  void finishKey() {
    deletions.addAll(deferred);
    deferred = List.of();
    key = null;
    removeOlder = false;
  }

  /// Processes the next record of the `write` column family. Returns whether it stays.
  boolean filter(byte[] version, Supplier<byte[]> value) {
    var current = key;
    if (current == null || !StoredKeys.isVersionOf(version, current)) {
      finishKey();
      if (version.length < Long.BYTES) {
        return true;
      }
      current = StoredKeys.key(version);
      if (!MemComparable.isEncoded(current.bytes())) {
        // Possibly written by a RawKV client.
        return true;
      }
      startKey(current);
    }
    long timestamp = StoredKeys.timestamp(version);
    if (Timestamps.isAfter(timestamp, safePoint)) {
      dueTs = Timestamps.min(dueTs, timestamp);
      newRecords++;
      return true;
    }
    var record = WriteRecord.tryDecode(version, value.get());
    if (record == null) {
      if (removeOlder) {
        deletions.add(new Mutation.Delete(ColumnFamily.WRITE, version));
      }
      return !removeOlder;
    }
    if (removeOlder || !record.kind().isChange()) {
      deletions.addAll(deletion(current, version, record));
      return false;
    }
    removeOlder = true;
    if (record.kind() == WriteRecord.Kind.DELETE || !record.isValidAt(safePoint)) {
      deferred = deletion(current, version, record);
      return false;
    }
    var fence = record.gcFence();
    if (fence != null && fence != 0) {
      dueTs = Timestamps.min(dueTs, fence);
    }
    return true;
  }

  private void startKey(Key stored) {
    key = stored;
    safePoint = safePoints.forKey(StoredKeys.clientKey(stored));
  }

  private static List<Mutation> deletion(Key key, byte[] version, WriteRecord record) {
    var deleteWrite = new Mutation.Delete(ColumnFamily.WRITE, version);
    boolean hasValue = record.kind() == WriteRecord.Kind.PUT && record.shortValue() == null;
    return hasValue
        ? List.of(
            deleteWrite,
            new Mutation.Delete(ColumnFamily.DEFAULT, StoredKeys.version(key, record.startTs())))
        : List.of(deleteWrite);
  }
}
