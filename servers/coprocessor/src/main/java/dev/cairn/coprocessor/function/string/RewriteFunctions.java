package dev.cairn.coprocessor.function.string;

import static dev.cairn.coprocessor.function.string.StringFunctions.mapping;
import static dev.cairn.coprocessor.type.EvalType.INT;
import static dev.cairn.coprocessor.type.EvalType.STRING;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.cairn.coprocessor.collation.CharacterSet;
import dev.cairn.coprocessor.collation.LetterCase;
import dev.cairn.coprocessor.collation.Utf8;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import java.util.HexFormat;
import java.util.Locale;
import kvproto.tipb.ScalarFuncSig;

/// The functions that rewrite a string: UPPER, LOWER, REVERSE, REPLACE and HEX.
final class RewriteFunctions {
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  private RewriteFunctions() {}

  static void register(FunctionTable table) {
    table.add(ScalarFuncSig.Upper, call -> mapping(call, text -> text));
    table.add(ScalarFuncSig.Lower, call -> mapping(call, text -> text));
    table.add(ScalarFuncSig.UpperUTF8, call -> changeCase(call, LetterCase.UPPER));
    table.add(ScalarFuncSig.LowerUTF8, call -> changeCase(call, LetterCase.LOWER));
    table.add(ScalarFuncSig.Reverse, call -> mapping(call, RewriteFunctions::reverseBytes));
    table.add(
        ScalarFuncSig.ReverseUTF8,
        call -> mapping(call, text -> reverseCharacters(Utf8.repair(text))));
    table.add(
        ScalarFuncSig.Replace,
        call ->
            call.expect(STRING, STRING, STRING, STRING).eager(new ReplaceFunction(call.context())));
    table.add(
        ScalarFuncSig.HexStrArg,
        call -> call.expect(STRING, STRING).eager(RewriteFunctions::hexOfString));
    table.add(
        ScalarFuncSig.HexIntArg,
        call -> call.expect(STRING, INT).eager(RewriteFunctions::hexOfInteger));
  }

  private static Expression changeCase(Call call, LetterCase letterCase) {
    var checked = call.expect(STRING, STRING);
    return mapping(checked, letterCase.converter(CharacterSet.of(checked.argumentType(0))));
  }

  private static byte[] reverseBytes(byte[] text) {
    var reversed = new byte[text.length];
    for (int i = 0; i < text.length; i++) {
      reversed[text.length - 1 - i] = text[i];
    }
    return reversed;
  }

  private static byte[] reverseCharacters(byte[] text) {
    var reversed = new byte[text.length];
    for (int offset = 0; offset < text.length; ) {
      int width = Utf8.widthAt(text, offset);
      System.arraycopy(text, offset, reversed, text.length - offset - width, width);
      offset += width;
    }
    return reversed;
  }

  private static void hexOfString(Row row) {
    expect(row, 2L * row.bytes(0).length, "HEX");
    row.setBytes(HEX.formatHex(row.bytes(0)).getBytes(US_ASCII));
  }

  private static void hexOfInteger(Row row) {
    row.setBytes(Long.toHexString(row.integer(0)).toUpperCase(Locale.ROOT).getBytes(US_ASCII));
  }

  /// Reserves memory for a result to which TiDB does not apply `max_allowed_packet`.
  static void expect(Row row, long length, String function) {
    if (length > ConcatFunctions.RESULT_BYTES_MAX) {
      throw RequestException.limitExceeded("the result of " + function + " is longer than 1 GiB");
    }
    row.expectBytes(length);
  }
}
