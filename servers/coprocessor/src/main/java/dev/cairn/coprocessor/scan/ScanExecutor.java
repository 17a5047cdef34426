package dev.cairn.coprocessor.scan;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.coprocessor.codec.PairDecoder;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.executor.BatchExecutor;
import dev.cairn.coprocessor.storage.KvSource;
import dev.cairn.coprocessor.type.SqlType;
import java.util.List;

/// The first executor of a plan. Table and index scans differ only in how pairs are decoded.
public abstract sealed class ScanExecutor implements BatchExecutor
    permits TableScanExecutor, IndexScanExecutor {
  private final List<SqlType> types;
  private final RangeScanner scanner;
  private final LazyBatch batch;
  private final Rows rows = new Rows();

  ScanExecutor(
      PairDecoder decoder,
      boolean isDescending,
      List<KeyRange> ranges,
      KvSource source,
      MemoryBudget memory) {
    var order = isDescending ? KvSource.Order.DESCENDING : KvSource.Order.ASCENDING;
    this.types = decoder.types();
    var parts = new RangeScanner.Parts(decoder.needsValues(), decoder.needsCommitTs());
    this.scanner = new RangeScanner(ranges, source, order, parts, memory);
    this.batch = new LazyBatch(decoder);
  }

  @Override
  public List<SqlType> types() {
    return types;
  }

  @Override
  public Output next(int expected) {
    var pairs = scanner.next(expected);
    batch.reset(pairs);
    rows.setFirst(pairs.size());
    return new Output(batch, rows, scanner.isFinished());
  }

  /// The keys from where the scan started up to and including the last row that it returned.
  public KeyRange scannedRange() {
    return scanner.scannedRange();
  }

  /// How many rows each range has had so far, in the order in which the ranges are scanned.
  public long[] rowsPerRange() {
    return scanner.rowsPerRange();
  }

  @Override
  public void close() {
    scanner.close();
  }
}
