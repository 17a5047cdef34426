package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.read.Version;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.List;
import kvproto.kvrpcpb.KeyError;
import org.jspecify.annotations.Nullable;

/// Flashback phase 2: writes each key's value at the target ts as a new version, or a delete if it
/// had none. The response is an error message, empty on success.
///
/// Stops at a size limit; the caller scans again for the remaining keys.
///
/// @param keys keys changed since the target ts
/// @param flashback the flashback's start ts
public record FlashbackWrite(List<Key> keys, long targetTs, long flashback, long commitTs)
    implements Command<String> {
  /// Approximate size limit of one write.
  private static final long BATCH_BYTES = 1L << 20;

  public FlashbackWrite {
    keys = List.copyOf(keys);
  }

  @Override
  public boolean writesValues() {
    return true;
  }

  @Override
  public String run(MvccTxn txn) {
    long bytes = 0;
    for (int i = 0; i < keys.size() && bytes < BATCH_BYTES; i++) {
      bytes += restore(txn, keys.get(i));
    }
    return "";
  }

  private long restore(MvccTxn txn, Key key) {
    var target = txn.reader().getPutOrDelete(key, targetTs);
    byte[] value = value(txn, key, target);
    var kind = value == null ? WriteRecord.Kind.DELETE : WriteRecord.Kind.PUT;
    byte[] shortValue = value;
    if (value != null && value.length > WriteRecord.SHORT_VALUE_MAX) {
      txn.putValue(key, flashback, value);
      shortValue = null;
    }
    txn.putWrite(key, commitTs, WriteRecord.of(kind, flashback, shortValue));
    return value == null ? 0 : value.length;
  }

  private static byte @Nullable [] value(MvccTxn txn, Key key, @Nullable Version version) {
    return version != null && version.isPut() ? txn.reader().value(key, version.record()) : null;
  }

  @Override
  public String errorResponse(KeyError error) {
    return error.getAbort();
  }
}
