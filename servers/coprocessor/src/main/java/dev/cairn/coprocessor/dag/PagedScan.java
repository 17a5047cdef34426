package dev.cairn.coprocessor.dag;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.coprocessor.executor.BatchExecutor;
import dev.cairn.coprocessor.scan.ScanExecutor;
import dev.cairn.coprocessor.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A scan that can be ended early. The later executors then finish as they do at the end of a
/// Region, so no row is lost in their state, and TiDB asks for the rest of the ranges.
final class PagedScan implements BatchExecutor {
  private final ScanExecutor scan;
  private boolean isPageFull;
  private @Nullable KeyRange page;

  PagedScan(ScanExecutor scan) {
    this.scan = scan;
  }

  /// Makes the next batch, if one is asked for, empty and the last.
  void endPage() {
    isPageFull = true;
  }

  /// The keys that were scanned if the scan was ended early; else null.
  @Nullable KeyRange page() {
    return page;
  }

  long[] rowsPerRange() {
    return scan.rowsPerRange();
  }

  @Override
  public List<SqlType> types() {
    return scan.types();
  }

  @Override
  public Output next(int expected) {
    if (!isPageFull) {
      return scan.next(expected);
    }
    page = scan.scannedRange();
    return Output.empty(true);
  }

  @Override
  public void close() {
    scan.close();
  }
}
