package dev.cairn.tools.transfer;

import dev.cairn.client.KeyValue;

/// One line of an export.
public sealed interface ExportLine {
  /// The first line.
  ///
  /// @param timestamp of the snapshot, for information; 0 if there is none
  record Header(DataMode mode, long timestamp) implements ExportLine {}

  /// A key with its value.
  ///
  /// @param expiresAt in seconds since the Unix epoch, or [#NEVER]
  record Pair(KeyValue data, long expiresAt) implements ExportLine {
    public static final long NEVER = 0;

    int size() {
      return data.key().length + data.value().length;
    }
  }

  /// The last line, which shows that the export is complete.
  record End(long count) implements ExportLine {}
}
