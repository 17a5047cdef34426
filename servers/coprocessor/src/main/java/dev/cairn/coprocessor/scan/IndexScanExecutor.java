package dev.cairn.coprocessor.scan;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.coprocessor.codec.IndexDecoder;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.storage.KvSource;
import java.util.List;
import kvproto.tipb.IndexScan;

/// Reads the entries of an index.
public final class IndexScanExecutor extends ScanExecutor {
  public IndexScanExecutor(
      IndexScan scan, List<KeyRange> ranges, KvSource source, EvalContext context) {
    this(
        scan,
        new IndexDecoder(scan.getColumnsList(), scan.getPrimaryColumnIdsCount(), context.zone()),
        ranges,
        source,
        context.memory());
  }

  private IndexScanExecutor(
      IndexScan scan,
      IndexDecoder decoder,
      List<KeyRange> ranges,
      KvSource source,
      MemoryBudget memory) {
    super(
        decoder,
        scan.getDesc(),
        scan.getUnique() ? PointRanges.narrow(ranges, decoder::isUniqueKey) : ranges,
        source,
        memory);
  }
}
