package dev.cairn.coprocessor.function.string;

import static dev.cairn.coprocessor.function.string.StringFunctions.mapping;
import static dev.cairn.coprocessor.type.EvalType.INT;
import static dev.cairn.coprocessor.type.EvalType.STRING;

import dev.cairn.coprocessor.collation.Utf8;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import java.util.Arrays;
import kvproto.tipb.ScalarFuncSig;

/// The functions that return a part of a string: SUBSTRING, RIGHT, LTRIM and RTRIM.
final class SubstringFunctions {
  private static final byte[] EMPTY = {};

  private SubstringFunctions() {}

  /// What positions and lengths count.
  private enum Unit {
    BYTE,
    CHARACTER;

    int count(byte[] text) {
      return this == BYTE ? text.length : Utf8.count(text);
    }

    /// At most `length` units after the first `start`. Neither is negative.
    byte[] slice(byte[] text, long start, long length) {
      if (this == BYTE) {
        int from = (int) Math.min(start, text.length);
        return Arrays.copyOfRange(text, from, from + (int) Math.min(length, text.length - from));
      }
      int from = Utf8.skip(text, 0, start);
      return Utf8.repair(Arrays.copyOfRange(text, from, Utf8.skip(text, from, length)));
    }
  }

  static void register(FunctionTable table) {
    table.add(ScalarFuncSig.Substring2Args, call -> suffix(call, Unit.BYTE));
    table.add(ScalarFuncSig.Substring2ArgsUTF8, call -> suffix(call, Unit.CHARACTER));
    table.add(ScalarFuncSig.Substring3Args, call -> middle(call, Unit.BYTE));
    table.add(ScalarFuncSig.Substring3ArgsUTF8, call -> middle(call, Unit.CHARACTER));
    table.add(ScalarFuncSig.Right, call -> right(call, Unit.BYTE));
    table.add(ScalarFuncSig.RightUTF8, call -> right(call, Unit.CHARACTER));
    table.add(ScalarFuncSig.LTrim, call -> mapping(call, SubstringFunctions::trimLeft));
    table.add(ScalarFuncSig.RTrim, call -> mapping(call, SubstringFunctions::trimRight));
  }

  private static Expression suffix(Call call, Unit unit) {
    return call.expect(STRING, STRING, INT)
        .eager(
            row -> row.setBytes(substring(row.bytes(0), row.integer(1), Integer.MAX_VALUE, unit)));
  }

  private static Expression middle(Call call, Unit unit) {
    return call.expect(STRING, STRING, INT, INT)
        .eager(row -> row.setBytes(substring(row.bytes(0), row.integer(1), row.integer(2), unit)));
  }

  /// Positions count from 1, or from the end if negative. As in TiDB, the result is empty if the
  /// end position overflows.
  private static byte[] substring(byte[] text, long position, long length, Unit unit) {
    long start = position < 0 ? position + unit.count(text) : position - 1;
    return start < 0 || length < 0 || start + length < 0 ? EMPTY : unit.slice(text, start, length);
  }

  private static Expression right(Call call, Unit unit) {
    return call.expect(STRING, STRING, INT)
        .eager(row -> {
          int count = unit.count(row.bytes(0));
          int length = Math.clamp(row.integer(1), 0, count);
          row.setBytes(unit.slice(row.bytes(0), count - length, length));
        });
  }

  private static byte[] trimLeft(byte[] text) {
    int start = 0;
    while (start < text.length && text[start] == ' ') {
      start++;
    }
    return start == 0 ? text : Arrays.copyOfRange(text, start, text.length);
  }

  private static byte[] trimRight(byte[] text) {
    int end = text.length;
    while (end > 0 && text[end - 1] == ' ') {
      end--;
    }
    return end == text.length ? text : Arrays.copyOf(text, end);
  }
}
