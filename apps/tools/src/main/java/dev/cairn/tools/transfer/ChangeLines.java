package dev.cairn.tools.transfer;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.client.ChangeSet;
import dev.cairn.client.Range;
import dev.cairn.client.RawChange;

/// Converts the sets of a watch, and the pairs of a scan, to JSON Lines. Bytes and timestamps are
/// written as in an export.
///
/// ```
/// set    = change* [{"checkpoint": TS}]
/// change = {"op": "put" | "delete", "key", "value"?, "old_value"?, "commit_ts": TS, "start_ts": TS}
///        | {"op": "snapshot", "key", "value"}
/// raw    = {"op": "put", pair} | {"op": "delete", "key"} | {"op": "delete_range", range}
///        | {"op": "image", range, "pairs": [{pair}*]}
/// pair   = "key", "value", "expires_at"?
/// range  = "start", "end"?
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
    set.checkpoint().ifPresent(ts -> lines.append(checkpoint(ts, suffix)));
    return lines.toString();
  }

  /// The line of a checkpoint, with its line break.
  public static String checkpoint(long timestamp, String suffix) {
    return "{\"checkpoint\":\"" + timestamp + suffix + "\"}\n";
  }

  /// The line of a raw change, with its line break.
  public static String format(RawChange change) {
    var line = JsonNodeFactory.instance.objectNode();
    switch (change) {
      case RawChange.Put put -> putPair(line.put("op", "put"), put);
      case RawChange.Delete delete ->
          ExportFormat.putBytes(line.put("op", "delete"), "key", delete.key());
      case RawChange.DeleteRange deletion ->
          putRange(line.put("op", "delete_range"), deletion.range());
      case RawChange.Image image -> {
        putRange(line.put("op", "image"), image.range());
        var pairs = line.putArray("pairs");
        image.pairs().forEach(pair -> putPair(pairs.addObject(), pair));
      }
    }
    return line + "\n";
  }

  private static void putPair(ObjectNode out, RawChange.Put pair) {
    ExportFormat.putBytes(out, "key", pair.key());
    ExportFormat.putBytes(out, "value", pair.value());
    pair.expiry().ifPresent(expiry -> out.put(ExportFormat.EXPIRES_AT, expiry.getEpochSecond()));
  }

  private static void putRange(ObjectNode out, Range range) {
    ExportFormat.putBytes(out, "start", range.start());
    range.end().ifPresent(end -> ExportFormat.putBytes(out, "end", end));
  }

  /// The line of a pair, without a line break.
  public static String pair(ExportLine.Pair pair, boolean withValue) {
    var line = JsonNodeFactory.instance.objectNode();
    ExportFormat.putBytes(line, "key", pair.data().key());
    if (withValue) {
      ExportFormat.putBytes(line, "value", pair.data().value());
    }
    if (pair.expiresAt() != ExportLine.Pair.NEVER) {
      line.put(ExportFormat.EXPIRES_AT, pair.expiresAt());
    }
    return line.toString();
  }
}
