package dev.cairn.sim.fault;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.store.region.DataReads;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Reads a store's engine directly, to choose where or when a fault happens.
final class EngineContents {
  private EngineContents() {}

  /// The user keys in a range.
  static List<Key> keysIn(MemoryEngine memory, KeyRange range) {
    var keys = new ArrayList<Key>();
    var reads = new DataReads(memory);
    try (var cursor = reads.cursor(ColumnFamily.DEFAULT, range)) {
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        byte[] key = cursor.key();
        // Skip long transactional values, whose keys end in a timestamp.
        if (!MemComparable.isEncoded(Arrays.copyOf(key, Math.max(0, key.length - Long.BYTES)))) {
          keys.add(Key.of(key));
        }
      }
    }
    try (var cursor = reads.cursor(ColumnFamily.WRITE, range)) {
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        Key key = StoredKeys.key(cursor.key());
        if (keys.isEmpty() || !keys.getLast().equals(key)) {
          keys.add(key);
        }
      }
    }
    return keys;
  }

  /// Whether the lock column family has any entry.
  static boolean hasLocks(MemoryEngine memory) {
    try (var cursor = new DataReads(memory).cursor(ColumnFamily.LOCK, KeyRange.ALL)) {
      return cursor.seekToFirst();
    }
  }
}
