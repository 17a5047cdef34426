package dev.cairn.tools.transfer;

import java.util.List;

/// A faster way than ordinary writes to import many pairs in key order.
public interface BulkWriter {
  /// Whether this many pairs, of this size in all, are enough for one [#tryWrite].
  boolean isFull(int pairs, long bytes);

  /// Returns false, having written nothing, if the pairs need ordinary writes.
  boolean tryWrite(List<ExportLine.Pair> pairs);
}
