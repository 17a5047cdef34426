package dev.cairn.coprocessor.scan;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.coprocessor.codec.RecordDecoder;
import dev.cairn.coprocessor.codec.TableKeys;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.storage.KvSource;
import java.util.List;
import kvproto.tipb.TableScan;

/// Reads the rows of a table.
public final class TableScanExecutor extends ScanExecutor {
  public TableScanExecutor(
      TableScan scan, List<KeyRange> ranges, KvSource source, EvalContext context) {
    super(
        new RecordDecoder(
            scan.getColumnsList(),
            scan.getPrimaryColumnIdsList(),
            scan.getPrimaryPrefixColumnIdsList(),
            context.zone()),
        scan.getDesc(),
        scan.getPrimaryColumnIdsCount() == 0
            ? PointRanges.narrow(ranges, TableKeys::hasIntegerHandle)
            : ranges,
        source,
        context.memory());
  }
}
