package dev.cairn.backup.restore;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;

/// Selects the keys to read from a backup. `format` is the backup's.
public interface KeyFilter {
  /// Selects every key.
  KeyFilter ALL =
      new KeyFilter() {
        @Override
        public boolean overlaps(RawFormat format, KeyRange stored) {
          return true;
        }

        @Override
        public boolean selects(RawFormat format, BackupRecord record) {
          return true;
        }
      };

  /// False only if it selects no key in the range.
  boolean overlaps(RawFormat format, KeyRange stored);

  /// Whether it selects a version or a raw pair.
  boolean selects(RawFormat format, BackupRecord record);

  /// False only if it selects no raw key.
  default boolean hasRawKeys() {
    return true;
  }

  /// Either the transactional keys in a range of stored keys, or its raw keys of the default column
  /// family.
  record InRange(KeyRange range, boolean hasRawKeys) implements KeyFilter {
    @Override
    public boolean overlaps(RawFormat format, KeyRange stored) {
      return range.overlaps(stored);
    }

    @Override
    public boolean selects(RawFormat format, BackupRecord record) {
      return switch (record) {
        case BackupRecord.Version version -> !hasRawKeys && range.contains(version.key());
        case BackupRecord.Raw raw ->
            hasRawKeys && raw.family() == ColumnFamily.DEFAULT && range.contains(raw.key());
        case BackupRecord.VersionsDeleted _, BackupRecord.RawDeleted _ -> false;
      };
    }
  }
}
