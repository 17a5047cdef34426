package dev.cairn.coprocessor.scan;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.coprocessor.executor.BatchExecutor;

/// The first executor of a plan.
public interface ScanExecutor extends BatchExecutor {
  /// The keys from where the scan started up to and including the last row that it returned.
  KeyRange scannedRange();

  /// How many rows each range has had so far, in the order in which the ranges are scanned.
  long[] rowsPerRange();
}
