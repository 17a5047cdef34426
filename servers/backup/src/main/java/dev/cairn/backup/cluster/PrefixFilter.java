package dev.cairn.backup.cluster;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.restore.KeyFilter;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RawFormat;
import java.util.List;

/// Selects the raw and transactional keys that begin with a prefix, in every keyspace.
///
/// @param prefix not empty
public record PrefixFilter(Key prefix) implements KeyFilter {
  /// The filter for a prefix, which may be empty.
  public static KeyFilter of(Key prefix) {
    return prefix.isEmpty() ? ALL : new PrefixFilter(prefix);
  }

  @Override
  public boolean overlaps(RawFormat format, KeyRange stored) {
    var keys = keys(format);
    if (format == RawFormat.V2
        && (stored.start().isEmpty()
            || stored.end().isEmpty()
            || !keys.head(stored.start()).equals(keys.head(stored.end())))) {
      // The range can have keys of several keyspaces.
      return true;
    }
    return keys.targetRanges(List.of(keys.head(stored.start()))).stream()
        .anyMatch(stored::overlaps);
  }

  @Override
  public boolean selects(RawFormat format, BackupRecord record) {
    return switch (record) {
      case BackupRecord.Version version -> keys(format).isSelected(version.key(), false);
      case BackupRecord.Raw raw -> keys(format).isSelected(raw.key(), true);
      case BackupRecord.VersionsDeleted _, BackupRecord.RawDeleted _ -> false;
    };
  }

  private RestoreKeys keys(RawFormat format) {
    return new RestoreKeys(format, Key.EMPTY, prefix, List.of(KeyRange.ALL));
  }
}
