package dev.cairn.mvcc.gc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.mvcc.record.CommitRecord;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.Timestamps;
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
/// | | anything older | delete, with its value |
///
/// A delete record goes last, or the older version would reappear. So does a put that readers skip
/// because of its GC fence (see [CommitRecord]).
///
/// Rollback records are safe to delete: a request that late finds its primary key already decided.
final class Garbage {
  private final GcSafePoints safePoints;
  private final List<Mutation> deletions = new ArrayList<>();
  private @Nullable Key key;
  private long safePoint;
  private boolean isBehind;
  private List<Mutation> last = List.of();

  /// The state of a partly scanned key.
  ///
  /// @param isBehind whether all its remaining records are deleted
  /// @param last the deletions deferred until after them
  record Unfinished(Key key, boolean isBehind, List<Mutation> last) {}

  /// Resumes the key of `resumeFrom`, if not null.
  Garbage(GcSafePoints safePoints, @Nullable Unfinished before) {
    this.safePoints = safePoints;
    if (before != null) {
      startKey(before.key());
      this.isBehind = before.isBehind();
      this.last = before.last();
    }
  }

  /// The deletions so far, in order.
  List<Mutation> deletions() {
    return deletions;
  }

  /// The state to resume from, or null.
  @Nullable Unfinished unfinished() {
    return key == null ? null : new Unfinished(key, isBehind, last);
  }

  /// Ends the current key and emits its deferred deletions.
  void finishKey() {
    deletions.addAll(last);
    last = List.of();
    key = null;
    isBehind = false;
  }

  /// Processes the next record of the `write` column family.
  void look(byte[] version, Supplier<byte[]> value) {
    var current = key;
    if (current == null || !StoredKeys.isVersionOf(version, current)) {
      finishKey();
      if (version.length < Long.BYTES) {
        return;
      }
      current = StoredKeys.key(version);
      if (!MemComparable.isEncoded(current.bytes())) {
        // Possibly written by a RawKV client.
        return;
      }
      startKey(current);
    }
    if (Timestamps.isAfter(StoredKeys.timestamp(version), safePoint)) {
      return;
    }
    var record = CommitRecord.decode(version, value.get());
    if (isBehind || !record.kind().isChange()) {
      deletions.addAll(deletion(current, version, record));
    } else {
      isBehind = true;
      if (record.kind() == CommitRecord.Kind.DELETE || !record.holdsAt(safePoint)) {
        last = deletion(current, version, record);
      }
    }
  }

  private void startKey(Key stored) {
    key = stored;
    safePoint = safePoints.forKey(StoredKeys.clientKey(stored));
  }

  private static List<Mutation> deletion(Key key, byte[] version, CommitRecord record) {
    var itself = new Mutation.Delete(ColumnFamily.WRITE, version);
    boolean hasValue = record.kind() == CommitRecord.Kind.PUT && record.shortValue() == null;
    return hasValue
        ? List.of(
            itself,
            new Mutation.Delete(ColumnFamily.DEFAULT, StoredKeys.version(key, record.startTs())))
        : List.of(itself);
  }
}
