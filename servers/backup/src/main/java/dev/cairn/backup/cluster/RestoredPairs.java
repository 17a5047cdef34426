package dev.cairn.backup.cluster;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.List;

/// Maps a restored record to the pairs that a store holds for it. Stores write these, and the
/// restore computes its expected checksum from them.
public final class RestoredPairs {
  private RestoredPairs() {}

  /// The pairs of a transaction that started and committed at `commitTs`, as an import writes them.
  public static List<Mutation.Put> ofVersion(Key key, byte[] value, long commitTs) {
    byte[] version = StoredKeys.version(key, commitTs);
    boolean isShort = value.length <= WriteRecord.SHORT_VALUE_MAX;
    var record = WriteRecord.of(WriteRecord.Kind.PUT, commitTs, isShort ? value : null);
    var write = new Mutation.Put(ColumnFamily.WRITE, version, record.encode());
    return isShort
        ? List.of(write)
        : List.of(new Mutation.Put(ColumnFamily.DEFAULT, version, value), write);
  }
}
