package dev.cairn.backup.restore;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.Position;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps the winning version and raw pairs of each key in a scratch engine, deletions included.
///
/// ```
/// key   = memcomparable(key) kind(1)      kind: the raw family, or 3 for a version
/// value = commitTs(8) version(8) index(8) ordinal(4) flags(1) value
/// ```
///
/// Commit ts (0 for raw pairs) and position form the rank, which is compared as bytes. One thread
/// offers records and flushes; after that, reads are thread-safe.
final class WinnerTable {
  static final List<ColumnFamily> RAW_FAMILIES =
      List.of(ColumnFamily.DEFAULT, ColumnFamily.LOCK, ColumnFamily.WRITE);

  private static final ColumnFamily TABLE = ColumnFamily.DEFAULT;
  private static final int VERSION_KIND = 3;
  private static final int RANK_BYTES = 28;
  private static final int HEADER_BYTES = RANK_BYTES + 1;
  private static final int DELETED = 1;
  private static final int IMPORTED = 2;
  private static final int LOST = 4;

  /// Limits the stored rows that are read at once. They can be much larger than the pending ones.
  private static final int READ_BYTES_MAX = 16 << 20;

  private final Engine scratch;
  private final Map<Key, byte[]> pending = new LinkedHashMap<>();
  private long pendingBytes;
  private int rowBytesMax = 1;

  WinnerTable(Engine scratch) {
    this.scratch = scratch;
    try (var cursor = scratch.cursor(TABLE, KeyRange.ALL)) {
      if (cursor.seekToFirst()) {
        throw new IllegalArgumentException("the scratch engine is not empty");
      }
    }
  }

  /// The key of a version or raw pair.
  static Key keyOf(BackupRecord record) {
    return record instanceof BackupRecord.Raw raw
        ? raw.key()
        : ((BackupRecord.Version) record).key();
  }

  /// The value of a version or raw pair; null for a deletion.
  static byte @Nullable [] valueOf(BackupRecord record) {
    return record instanceof BackupRecord.Raw raw
        ? raw.value()
        : ((BackupRecord.Version) record).value();
  }

  /// Keeps a version or raw pair unless its key has one of a higher rank.
  void offer(BackupRecord record, Position position) {
    pending.merge(
        Key.of(rowKey(record)),
        encode(record, position),
        (old, row) -> outranks(row, old) ? row : old);
    pendingBytes += record.size();
    if (Chunker.isFull(pending.size(), pendingBytes)) {
      flush();
    }
  }

  /// Makes the offered records readable.
  void flush() {
    if (pending.isEmpty()) {
      return;
    }
    var rows = List.copyOf(pending.entrySet());
    int rowsAtOnce = Math.max(1, READ_BYTES_MAX / rowBytesMax);
    try (var batch = scratch.batch()) {
      for (int from = 0; from < rows.size(); from += rowsAtOnce) {
        var some = rows.subList(from, Math.min(rows.size(), from + rowsAtOnce));
        var keys = some.stream().map(row -> row.getKey().bytes()).toList();
        var stored = scratch.getAll(TABLE, keys);
        for (int i = 0; i < some.size(); i++) {
          byte[] row = some.get(i).getValue();
          if (stored[i] == null || outranks(row, stored[i])) {
            batch.put(TABLE, keys.get(i), row);
            rowBytesMax = Math.max(rowBytesMax, row.length);
          }
        }
      }
      scratch.write(batch);
    }
    pending.clear();
    pendingBytes = 0;
  }

  /// The winner that competes with `record`, if any.
  @Nullable BackupRecord rivalOf(BackupRecord record) {
    byte[] key = rowKey(record);
    byte[] row = scratch.get(TABLE, key);
    return row == null ? null : decode(key, row);
  }

  /// Passes the winners in a range to `sink`, in key order.
  void scan(KeyRange range, Consumer<BackupRecord> sink) {
    var end = range.end().isEmpty() ? Key.EMPTY : Key.of(MemComparable.encode(range.end().bytes()));
    var rows = new KeyRange(Key.of(MemComparable.encode(range.start().bytes())), end);
    try (var cursor = scratch.cursor(TABLE, rows)) {
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        sink.accept(decode(cursor.key(), cursor.value()));
      }
    }
  }

  private static boolean outranks(byte[] row, byte[] other) {
    return Arrays.compareUnsigned(row, 0, RANK_BYTES, other, 0, RANK_BYTES) > 0;
  }

  private static byte[] rowKey(BackupRecord record) {
    byte[] encoded = MemComparable.encode(keyOf(record).bytes());
    byte[] key = Arrays.copyOf(encoded, encoded.length + 1);
    int kind =
        record instanceof BackupRecord.Raw raw ? RAW_FAMILIES.indexOf(raw.family()) : VERSION_KIND;
    key[encoded.length] = (byte) kind;
    return key;
  }

  private static byte[] encode(BackupRecord record, Position position) {
    byte[] value = valueOf(record);
    long commitTs = 0;
    int flags = value == null ? DELETED : 0;
    if (record instanceof BackupRecord.Version version) {
      commitTs = version.commitTs();
      flags |= version.imported() ? IMPORTED : 0;
      flags |= version.lost() ? LOST : 0;
    }
    var row = ByteBuffer.allocate(HEADER_BYTES + (value == null ? 0 : value.length));
    row.putLong(commitTs).putLong(position.version()).putLong(position.index());
    row.putInt(position.ordinal()).put((byte) flags);
    return (value == null ? row : row.put(value)).array();
  }

  private static BackupRecord decode(byte[] rowKey, byte[] row) {
    int kind = rowKey[rowKey.length - 1];
    var key = Key.of(MemComparable.decode(Arrays.copyOf(rowKey, rowKey.length - 1)));
    int flags = row[RANK_BYTES];
    byte[] value =
        (flags & DELETED) != 0 ? null : Arrays.copyOfRange(row, HEADER_BYTES, row.length);
    return kind == VERSION_KIND
        ? new BackupRecord.Version(
            key,
            ByteBuffer.wrap(row).getLong(),
            value,
            (flags & IMPORTED) != 0,
            (flags & LOST) != 0)
        : new BackupRecord.Raw(RAW_FAMILIES.get(kind), key, value);
  }
}
