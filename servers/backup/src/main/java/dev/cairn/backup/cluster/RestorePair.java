package dev.cairn.backup.cluster;

import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.backup.format.BackupRecord;
import dev.cairn.base.bytes.Key;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import java.util.ArrayList;
import java.util.List;
import kvproto.cairnpb.RestoreRecord;
import org.jspecify.annotations.Nullable;

/// A live key and its value, as a restore writes it.
///
/// @param key the stored key in the target
/// @param rawFamily null for a transactional key
@SuppressWarnings("ArrayRecordComponent") // values are only copied, never compared
record RestorePair(Key key, byte[] value, @Nullable ColumnFamily rawFamily) {
  /// Maps the records of a `BackupSource`, without raw pairs that have expired by `nowSeconds`.
  static List<RestorePair> of(List<BackupRecord> records, RestoreKeys keys, long nowSeconds) {
    var pairs = new ArrayList<RestorePair>(records.size());
    for (var record : records) {
      if (record instanceof BackupRecord.Version(var key, _, var value, _, _) && value != null) {
        pairs.add(new RestorePair(keys.map(key, false), value, null));
      } else if (record instanceof BackupRecord.Raw(var family, var key, var value)
          && value != null
          && keys.format().isLive(value, nowSeconds)) {
        pairs.add(new RestorePair(keys.map(key, true), value, family));
      }
    }
    return pairs;
  }

  long size() {
    return (long) key.length() + value.length;
  }

  RestorePair withoutValue() {
    return new RestorePair(key, new byte[0], rawFamily);
  }

  /// The pairs that a store holds for it.
  List<Mutation.Put> stored(long commitTs) {
    return rawFamily == null
        ? RestoredPairs.ofVersion(key, value, commitTs)
        : List.of(new Mutation.Put(rawFamily, key.bytes(), value));
  }

  RestoreRecord toProto() {
    return RestoreRecord.newBuilder()
        .setKey(UnsafeByteOperations.unsafeWrap(key.bytes()))
        .setValue(UnsafeByteOperations.unsafeWrap(value))
        .setRawCf(rawFamily == null ? "" : rawFamily.familyName())
        .build();
  }
}
