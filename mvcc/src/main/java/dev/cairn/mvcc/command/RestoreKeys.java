package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.read.Version;
import dev.cairn.mvcc.record.CommitRecord;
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
public record RestoreKeys(List<Key> keys, long moment, long flashback, long commitTs)
    implements Command<String> {
  /// Approximate size limit of one write.
  private static final long BYTES_GOAL = 1L << 20;

  public RestoreKeys {
    keys = List.copyOf(keys);
  }

  @Override
  public String run(Workspace work) {
    long bytes = 0;
    for (int i = 0; i < keys.size() && bytes < BYTES_GOAL; i++) {
      bytes += restore(work, keys.get(i));
    }
    return "";
  }

  private long restore(Workspace work, Key key) {
    var before = work.versions().change(key, moment);
    byte[] value = value(work, key, before);
    var kind = value == null ? CommitRecord.Kind.DELETE : CommitRecord.Kind.PUT;
    byte[] shortValue = value;
    if (value != null && value.length > CommitRecord.SHORT_VALUE_MAX) {
      work.putValue(key, flashback, value);
      shortValue = null;
    }
    work.putRecord(key, commitTs, CommitRecord.of(kind, flashback, shortValue));
    return value == null ? 0 : value.length;
  }

  private static byte @Nullable [] value(Workspace work, Key key, @Nullable Version version) {
    return version != null && version.isPut() ? work.versions().value(key, version.record()) : null;
  }

  @Override
  public String refused(KeyError error) {
    return error.getAbort();
  }
}
