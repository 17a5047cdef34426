package dev.cairn.coprocessor.analyze;

import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.coprocessor.codec.DatumWriter;
import dev.cairn.coprocessor.collation.Collation;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.context.Reservation;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.HybridValues;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.List;
import kvproto.tipb.RowSample;
import org.jspecify.annotations.Nullable;

/// One row at a time, encoded for statistics.
final class SampledRow {
  private final List<SqlType> types;
  private final @Nullable Collation[] collations;
  private final byte[][] datums;
  private final byte[][] comparisonDatums;
  private final boolean[] nulls;
  private final MemoryBudget memory;
  private final Reservation reserved;
  private final DatumWriter writer = new DatumWriter();

  SampledRow(List<SqlType> types, MemoryBudget memory) {
    this.memory = memory;
    this.reserved = new Reservation(memory);
    this.types = types;
    this.collations = new Collation[types.size()];
    this.datums = new byte[types.size()][];
    this.comparisonDatums = new byte[types.size()][];
    this.nulls = new boolean[types.size()];
    for (int offset = 0; offset < types.size(); offset++) {
      var type = types.get(offset);
      if (type.evalType() == EvalType.STRING || (type.isHybrid() && type.code() != TypeCode.BIT)) {
        collations[offset] = Collation.of(type);
      }
    }
  }

  /// Becomes `row` of the columns, whose TIMESTAMPs are in UTC.
  void set(List<Column> columns, int row) {
    long bytes = 0;
    for (int offset = 0; offset < types.size(); offset++) {
      var type = types.get(offset);
      var column = columns.get(offset);
      nulls[offset] = column.isNull(row);
      writer.clear();
      writer.writeStored(type, column, row);
      datums[offset] = writer.toByteArray();
      comparisonDatums[offset] = datums[offset];
      var collation = collations[offset];
      if (collation != null && !nulls[offset]) {
        var text =
            type.isHybrid()
                ? HybridValues.toBytes(type, column.getLong(row))
                : column.getBytes(row);
        writer.clear();
        writer.writeBytes(collation.sortKey(text, memory));
        comparisonDatums[offset] = writer.toByteArray();
        bytes += comparisonDatums[offset].length;
      }
      bytes += datums[offset].length;
      reserved.ensure(bytes);
    }
  }

  boolean isNull(int offset) {
    return nulls[offset];
  }

  byte[] datum(int offset) {
    return datums[offset];
  }

  /// A datum that is the same for all values that compare as equal.
  byte[] comparisonDatum(int offset) {
    return comparisonDatums[offset];
  }

  RowSample toProto(long weight) {
    var sample = RowSample.newBuilder().setWeight(weight);
    for (var datum : datums) {
      sample.addRow(UnsafeByteOperations.unsafeWrap(datum));
    }
    return sample.build();
  }
}
