package dev.cairn.coprocessor.scan;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.TestContexts;
import dev.cairn.coprocessor.executor.BatchExecutor;
import dev.cairn.coprocessor.json.Json;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import kvproto.tipb.ColumnInfo;
import kvproto.tipb.IndexScan;
import kvproto.tipb.TableScan;

/// Runs scans and shows their rows as text.
final class Scans {
  private Scans() {}

  static TableScan.Builder table(ColumnInfo.Builder... columns) {
    var scan = TableScan.newBuilder();
    Arrays.stream(columns).forEach(scan::addColumns);
    return scan;
  }

  static IndexScan.Builder index(ColumnInfo.Builder... columns) {
    var scan = IndexScan.newBuilder();
    Arrays.stream(columns).forEach(scan::addColumns);
    return scan;
  }

  static List<String> read(TableScan.Builder scan, StoredPairs pairs) {
    return read(new TableScanExecutor(scan.build(), List.of(KeyRange.ALL), pairs, inTokyo()));
  }

  static List<String> read(IndexScan.Builder scan, StoredPairs pairs) {
    return read(new IndexScanExecutor(scan.build(), List.of(KeyRange.ALL), pairs, inTokyo()));
  }

  static List<String> read(ScanExecutor scan) {
    var lines = new ArrayList<String>();
    try (scan) {
      BatchExecutor.Output output;
      do {
        output = scan.next(2);
        for (int i = 0; i < output.rows().size(); i++) {
          var values = new ArrayList<String>();
          for (int offset = 0; offset < scan.types().size(); offset++) {
            values.add(text(output.batch().column(offset, output.rows()), output.rows().get(i)));
          }
          lines.add(String.join("|", values));
        }
      } while (!output.isLast());
    }
    return lines;
  }

  private static EvalContext inTokyo() {
    var settings = new EvalContext.Settings(ZoneId.of("Asia/Tokyo"), 0, 4, 1 << 20);
    return new EvalContext(TestContexts.SELECT, settings, TestContexts.resources());
  }

  private static String text(Column column, int row) {
    if (column.isNull(row)) {
      return "NULL";
    }
    return switch (column.type()) {
      case INT, DURATION -> Long.toString(column.getLong(row));
      case REAL -> Double.toString(column.getDouble(row));
      case DECIMAL -> column.getDecimal(row).toString();
      case DATETIME -> column.getDateTime(row).toString();
      case STRING -> new String(column.getBytes(row), StandardCharsets.UTF_8);
      case JSON -> new String(Json.toText(column.getBytes(row)), StandardCharsets.UTF_8);
      case VECTOR -> HexFormat.of().formatHex(column.getBytes(row));
    };
  }
}
