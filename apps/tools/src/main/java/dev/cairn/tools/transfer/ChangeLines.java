package dev.cairn.tools.transfer;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.client.ChangeSet;
import org.jspecify.annotations.Nullable;

/// Converts the sets of a watch, and the pairs of a scan, to JSON Lines. Bytes and timestamps are
/// written as in an export.
///
/// ```
/// set    = change* [{"checkpoint": TS}]
/// change = {"op": "put" | "delete", "key", "value"?, "old_value"?, "commit_ts": TS, "start_ts": TS}
///        | {"op": "snapshot", "key", "value"}
/// ```
public final class ChangeLines {
  private ChangeLines() {}

  /// The lines of a set, each with its line break.
  ///
  /// @param suffix follows the timestamp of the checkpoint
  public static String format(ChangeSet set, String suffix) {
    var lines = new StringBuilder();
    for (var change : set.changes()) {
      var line = JsonNodeFactory.instance.objectNode();
      var value = change.value();
      var operation = value.isPresent() ? "put" : "delete";
      line.put("op", set.isSnapshot() ? "snapshot" : operation);
      ExportFormat.putBytes(line, "key", change.key());
      value.ifPresent(bytes -> ExportFormat.putBytes(line, "value", bytes));
      change.oldValue().ifPresent(bytes -> ExportFormat.putBytes(line, "old_value", bytes));
      if (!set.isSnapshot()) {
        line.put("commit_ts", Long.toString(set.timestamp()))
            .put("start_ts", Long.toString(change.startTimestamp()));
      }
      lines.append(line).append('\n');
    }
    set.checkpoint()
        .ifPresent(
            ts -> lines.append("{\"checkpoint\":\"").append(ts).append(suffix).append("\"}\n"));
    return lines.toString();
  }

  /// The line of a pair, without a line break.
  public static String pair(byte[] key, byte @Nullable [] value) {
    var line = JsonNodeFactory.instance.objectNode();
    ExportFormat.putBytes(line, "key", key);
    if (value != null) {
      ExportFormat.putBytes(line, "value", value);
    }
    return line.toString();
  }
}
