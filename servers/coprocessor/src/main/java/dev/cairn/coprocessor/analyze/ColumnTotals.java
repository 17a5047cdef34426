package dev.cairn.coprocessor.analyze;

import dev.cairn.coprocessor.codec.DatumWriter;
import kvproto.tipb.RowSampleCollector;

/// The number of NULLs, the total size and the distinct values of a column or a group of columns.
final class ColumnTotals {
  private final int[] offsets;
  private final DistinctSketch distinct;
  private final DatumWriter writer;
  private long nulls;
  private long bytes;

  /// @param writer scratch space, which may be shared
  ColumnTotals(int[] offsets, DistinctSketch distinct, DatumWriter writer) {
    this.offsets = offsets;
    this.distinct = distinct;
    this.writer = writer;
  }

  /// A NULL counts as a value in a group, and only as a NULL in a single column.
  void add(SampledRow row) {
    if (offsets.length == 1 && row.isNull(offsets[0])) {
      nulls++;
      return;
    }
    writer.clear();
    for (int offset : offsets) {
      if (row.isNull(offset)) {
        writer.writeNull();
      } else {
        // TiDB does not count the flag, and hashes a datum as if it were a string.
        bytes += row.datum(offset).length - 1;
        writer.writeBytes(row.comparisonDatum(offset));
      }
    }
    distinct.add(writer);
  }

  void addTo(RowSampleCollector.Builder collector) {
    collector.addNullCounts(nulls).addTotalSize(bytes).addFmSketch(distinct.toProto());
  }
}
