package dev.cairn.backup.format;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import org.jspecify.annotations.Nullable;

/// One item of a backup. Keys are stored keys, as Region bounds are: transactional keys are
/// memcomparable-encoded and have no timestamp. Raw values include their expiry time.
@SuppressWarnings("ArrayRecordComponent") // values are only copied, never compared
public sealed interface BackupRecord {
  /// A committed version of a transactional key.
  ///
  /// @param value null for a deletion
  /// @param imported whether an import wrote it, in which case `commitTs` may be long past
  /// @param lost whether the store could not read it; `value` is then null. Only logs have such
  ///   versions.
  record Version(Key key, long commitTs, byte @Nullable [] value, boolean imported, boolean lost)
      implements BackupRecord {
    public Version(Key key, long commitTs, byte @Nullable [] value, boolean imported) {
      this(key, commitTs, value, imported, false);
    }
  }

  /// The removal of all versions in a range.
  record VersionsDeleted(KeyRange range) implements BackupRecord {}

  /// A raw pair.
  ///
  /// @param value null for a deletion
  record Raw(ColumnFamily family, Key key, byte @Nullable [] value) implements BackupRecord {}

  /// The removal of all raw pairs in a range.
  record RawDeleted(ColumnFamily family, KeyRange range) implements BackupRecord {}

  /// The bytes of its keys and value.
  default int size() {
    return switch (this) {
      case Version(var key, _, var value, _, _) ->
          key.length() + (value == null ? 0 : value.length);
      case Raw(_, var key, var value) -> key.length() + (value == null ? 0 : value.length);
      case VersionsDeleted(var range) -> range.start().length() + range.end().length();
      case RawDeleted(_, var range) -> range.start().length() + range.end().length();
    };
  }
}
