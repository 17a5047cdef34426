package dev.cairn.coprocessor.executor;

import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.type.EvalType;

/// Values that outlive their batch, accounted for in the request's memory budget. A row that was
/// never set is NULL.
public final class RetainedColumn {
  private static final int ROW_BYTES = 9;
  private static final int DECIMAL_BYTES = 64;
  private static final int ARRAY_HEADER_BYTES = 16;
  private static final int RESERVATION_STEP_BYTES = 4096;

  private final Column values;
  private final MemoryBudget memory;
  private final boolean holdsArrays;
  private int capacity;
  private long usedBytes;
  private long reservedBytes;

  public RetainedColumn(EvalType type, MemoryBudget memory) {
    this.values = new Column(type);
    this.memory = memory;
    this.holdsArrays = type.isBytes();
  }

  /// The values. Strings, JSON and vectors must be changed through [#copy] only.
  public Column values() {
    return values;
  }

  /// Makes room for the rows below `rows`.
  public void ensureCapacity(int rows) {
    if (rows <= capacity) {
      return;
    }
    int grown = Math.max(rows, capacity * 2);
    long rowBytes = values.type() == EvalType.DECIMAL ? DECIMAL_BYTES : ROW_BYTES;
    account((grown - capacity) * rowBytes);
    values.ensureCapacity(grown);
    for (; capacity < grown; capacity++) {
      values.setNull(capacity);
    }
  }

  public void copy(int row, Column from, int fromRow) {
    ensureCapacity(row + 1);
    if (holdsArrays) {
      account(arrayBytes(from, fromRow) - arrayBytes(values, row));
    }
    values.copy(row, from, fromRow);
  }

  private static long arrayBytes(Column column, int row) {
    return column.isNull(row) ? 0 : ARRAY_HEADER_BYTES + (long) column.getBytes(row).length;
  }

  private void account(long bytes) {
    usedBytes += bytes;
    if (usedBytes > reservedBytes) {
      long step = usedBytes - reservedBytes + Math.min(usedBytes, RESERVATION_STEP_BYTES);
      memory.reserve(step);
      reservedBytes += step;
    }
  }
}
