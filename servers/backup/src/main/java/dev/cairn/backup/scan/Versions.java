package dev.cairn.backup.scan;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Turns write records into backup records.
public final class Versions {
  private Versions() {}

  /// Converts the put or deletion that is stored under `versionKey`.
  ///
  /// @param longValues looks a key up in `default`
  /// @throws RecordException if the value of a put is missing
  public static BackupRecord.Version of(
      byte[] versionKey, WriteRecord write, Function<byte[], byte @Nullable []> longValues) {
    var key = StoredKeys.key(versionKey);
    long commitTs = StoredKeys.timestamp(versionKey);
    byte[] value = null;
    if (write.kind() == WriteRecord.Kind.PUT) {
      value =
          write.shortValue() != null
              ? write.shortValue()
              : longValues.apply(StoredKeys.version(key, write.startTs()));
      if (value == null) {
        throw new RecordException(
            "the value of key " + key + " at commit ts " + commitTs + " is missing");
      }
    }
    return new BackupRecord.Version(key, commitTs, value, write.startTs() == commitTs);
  }
}
