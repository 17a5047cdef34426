package dev.cairn.coprocessor.function.string;

import static dev.cairn.coprocessor.type.EvalType.INT;
import static dev.cairn.coprocessor.type.EvalType.STRING;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.expression.RowFunction;
import java.nio.ByteBuffer;
import java.util.Arrays;
import kvproto.tipb.ScalarFuncSig;

/// CONCAT, CONCAT_WS and SPACE, whose results `max_allowed_packet` limits.
final class ConcatFunctions {
  private static final int SPACES_MAX = 1 << 24;

  /// The largest value of `max_allowed_packet`.
  static final int RESULT_BYTES_MAX = 1 << 30;

  private ConcatFunctions() {}

  static void register(FunctionTable table) {
    table.add(
        ScalarFuncSig.Concat,
        call -> {
          RowFunction concat = row -> concat(row, call.context());
          return call.rowByRow()
              ? strings(call, 1).strict(concat)
              : strings(call, 1).withNulls(concat);
        });
    table.add(
        ScalarFuncSig.ConcatWS,
        call -> strings(call, 2).withLaterNulls(row -> concatWithSeparator(row, call.context())));
    table.add(
        ScalarFuncSig.Space,
        call -> call.expect(STRING, INT).eager(row -> space(row, call.context())));
  }

  private static Call strings(Call call, int min) {
    return call.expect(STRING, min, Integer.MAX_VALUE, _ -> STRING);
  }

  private static void concat(Row row, EvalContext context) {
    long length = 0;
    for (int i = 0; i < row.count(); i++) {
      if (row.isNull(i)) {
        return;
      }
      length += row.bytes(i).length;
      if (!fitsPacket(length, "concat", context)) {
        return;
      }
    }
    row.expectBytes(length);
    var result = ByteBuffer.allocate((int) length);
    for (int i = 0; i < row.count(); i++) {
      result.put(row.bytes(i));
    }
    row.setBytes(result.array());
  }

  private static void concatWithSeparator(Row row, EvalContext context) {
    if (row.isNull(0)) {
      return;
    }
    var separator = row.bytes(0);
    long length = 0;
    int parts = 0;
    for (int i = 1; i < row.count(); i++) {
      if (!row.isNull(i)) {
        length += (long) row.bytes(i).length + (parts++ > 0 ? separator.length : 0);
      }
    }
    if (!fitsPacket(length, "concat_ws", context)) {
      return;
    }
    row.expectBytes(length);
    var result = ByteBuffer.allocate((int) length);
    for (int i = 1; i < row.count(); i++) {
      if (!row.isNull(i)) {
        result.put(row.bytes(i));
        if (--parts > 0) {
          result.put(separator);
        }
      }
    }
    row.setBytes(result.array());
  }

  private static void space(Row row, EvalContext context) {
    long count = Math.max(0, row.integer(0));
    if (fitsPacket(count, "space", context) && count <= SPACES_MAX) {
      row.expectBytes(count);
      var spaces = new byte[(int) count];
      Arrays.fill(spaces, (byte) ' ');
      row.setBytes(spaces);
    }
  }

  /// If a result is too long, raises a warning, or an error where truncations are errors.
  private static boolean fitsPacket(long length, String function, EvalContext context) {
    long limit = Math.clamp(context.settings().maxAllowedPacket(), 0, RESULT_BYTES_MAX);
    if (length <= limit) {
      return true;
    }
    var overflow =
        new SqlException(
            1301,
            "Result of %s() was larger than max_allowed_packet (%s) - truncated"
                .formatted(function, limit));
    if (!context.has(EvalContext.Flag.TRUNCATE_AS_WARNING)
        && !context.has(EvalContext.Flag.IGNORE_TRUNCATE)) {
      throw overflow;
    }
    context.warn(overflow);
    return false;
  }
}
