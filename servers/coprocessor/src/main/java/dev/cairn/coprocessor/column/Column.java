package dev.cairn.coprocessor.column;

import dev.cairn.coprocessor.decimal.Decimal;
import dev.cairn.coprocessor.time.DateTime;
import dev.cairn.coprocessor.type.EvalType;
import java.util.Arrays;

/// The values of one column or expression in a [Batch], by row number. Only the accessors of the
/// column's [EvalType] may be used, and a value may be read only if it is not null.
///
/// A row that was never set holds an arbitrary value. The arrays grow on demand, so that a short
/// query allocates little.
public final class Column {
  private static final int CAPACITY_MIN = 8;
  private static final long[] NO_LONGS = {};
  private static final byte[][] NO_BYTES = {};
  private static final Decimal[] NO_DECIMALS = {};

  private final EvalType type;
  private boolean[] nulls = {};
  private long[] longs = NO_LONGS;
  private byte[][] bytes = NO_BYTES;
  private Decimal[] decimals = NO_DECIMALS;

  public Column(EvalType type) {
    this.type = type;
  }

  public EvalType type() {
    return type;
  }

  /// Makes room for the rows below `rows`, keeping the values.
  public void ensureCapacity(int rows) {
    if (rows <= nulls.length) {
      return;
    }
    int capacity = Math.max(CAPACITY_MIN, Math.max(rows, nulls.length * 2));
    nulls = Arrays.copyOf(nulls, capacity);
    switch (type) {
      case INT, REAL, DATETIME, DURATION -> longs = Arrays.copyOf(longs, capacity);
      case DECIMAL -> decimals = Arrays.copyOf(decimals, capacity);
      case STRING, JSON, VECTOR -> bytes = Arrays.copyOf(bytes, capacity);
    }
  }

  /// Makes room for the rows below `rows`, and drops the strings of earlier batches, which the
  /// memory budget no longer covers.
  public void reset(int rows) {
    Arrays.fill(bytes, null);
    ensureCapacity(rows);
  }

  public boolean isNull(int row) {
    return nulls[row];
  }

  /// An INT, or a DURATION in nanoseconds.
  public long getLong(int row) {
    return longs[row];
  }

  public double getDouble(int row) {
    return Double.longBitsToDouble(longs[row]);
  }

  public Decimal getDecimal(int row) {
    return decimals[row];
  }

  /// A STRING, JSON or VECTOR. The array is shared and must not be changed.
  public byte[] getBytes(int row) {
    return bytes[row];
  }

  public DateTime getDateTime(int row) {
    return new DateTime(longs[row]);
  }

  public void setNull(int row) {
    nulls[row] = true;
  }

  public void setLong(int row, long value) {
    nulls[row] = false;
    longs[row] = value;
  }

  public void setDouble(int row, double value) {
    setLong(row, Double.doubleToRawLongBits(value));
  }

  public void setDecimal(int row, Decimal value) {
    nulls[row] = false;
    decimals[row] = value;
  }

  public void setBytes(int row, byte[] value) {
    nulls[row] = false;
    bytes[row] = value;
  }

  public void setDateTime(int row, DateTime value) {
    setLong(row, value.bits());
  }

  /// Sets `row` to a row of a column of the same type, which may be null.
  public void copy(int row, Column from, int fromRow) {
    nulls[row] = from.nulls[fromRow];
    switch (type) {
      case INT, REAL, DATETIME, DURATION -> longs[row] = from.longs[fromRow];
      case DECIMAL -> decimals[row] = from.decimals[fromRow];
      case STRING, JSON, VECTOR -> bytes[row] = from.bytes[fromRow];
    }
  }
}
