package dev.cairn.coprocessor.expression;

import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.context.Reservation;
import dev.cairn.coprocessor.decimal.Decimal;
import dev.cairn.coprocessor.time.DateTime;
import org.jspecify.annotations.Nullable;

/// The arguments and the result of a [RowFunction] for one row. The result is NULL unless it is
/// set.
public final class Row {
  final Column[] arguments;
  private final Column result;
  private final Reservation reserved;
  private long resultBytes;
  int number;

  Row(int argumentCount, Column result, MemoryBudget memory) {
    this.arguments = new Column[argumentCount];
    this.result = result;
    this.reserved = new Reservation(memory);
  }

  void startBatch() {
    resultBytes = 0;
  }

  /// The number of arguments.
  public int count() {
    return arguments.length;
  }

  public boolean isNull(int argument) {
    return arguments[argument].isNull(number);
  }

  /// An INT, or a DURATION in nanoseconds.
  public long integer(int argument) {
    return arguments[argument].getLong(number);
  }

  public double real(int argument) {
    return arguments[argument].getDouble(number);
  }

  public Decimal decimal(int argument) {
    return arguments[argument].getDecimal(number);
  }

  /// A STRING, JSON or VECTOR. The array is shared and must not be changed.
  public byte[] bytes(int argument) {
    return arguments[argument].getBytes(number);
  }

  public DateTime dateTime(int argument) {
    return arguments[argument].getDateTime(number);
  }

  public void setInteger(long value) {
    result.setLong(number, value);
  }

  public void setBoolean(boolean value) {
    result.setLong(number, value ? 1 : 0);
  }

  public void setReal(double value) {
    result.setDouble(number, value);
  }

  public void setDecimal(@Nullable Decimal value) {
    if (value != null) {
      result.setDecimal(number, value);
    }
  }

  public void setBytes(byte @Nullable [] value) {
    if (value != null) {
      expectBytes(value.length);
      resultBytes += value.length;
      result.setBytes(number, value);
    }
  }

  /// Reserves memory for a result of `length` bytes. A function whose result can be much longer
  /// than its arguments calls this before it allocates.
  public void expectBytes(long length) {
    reserved.ensure(resultBytes + length);
  }

  public void setDateTime(@Nullable DateTime value) {
    if (value != null) {
      result.setDateTime(number, value);
    }
  }

  /// Makes an argument, which has the result's type, the result.
  public void setArgument(int argument) {
    result.copy(number, arguments[argument], number);
  }
}
