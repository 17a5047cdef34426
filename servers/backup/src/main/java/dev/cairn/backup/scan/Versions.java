package dev.cairn.backup.scan;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Turns write records into backup records.
public final class Versions {
  private Versions() {}

  /// Converts the put or deletion that is stored under `versionKey`. A put whose value is missing
  /// becomes a lost version.
  ///
  /// @param longValues looks a key up in `default`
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
    }
    boolean lost = write.kind() == WriteRecord.Kind.PUT && value == null;
    return new BackupRecord.Version(key, commitTs, value, write.startTs() == commitTs, lost);
  }

  /// The lost version that stands for a write record that cannot be decoded.
  public static BackupRecord.Version ofCorrupt(byte[] versionKey) {
    return new BackupRecord.Version(
        StoredKeys.key(versionKey), StoredKeys.timestamp(versionKey), null, false, true);
  }
}
