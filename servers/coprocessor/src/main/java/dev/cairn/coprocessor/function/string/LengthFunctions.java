package dev.cairn.coprocessor.function.string;

import static dev.cairn.coprocessor.function.string.StringFunctions.measuring;

import dev.cairn.coprocessor.collation.Utf8;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.FunctionTable;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import kvproto.tipb.ScalarFuncSig;

/// LENGTH and the other functions that describe a string by a number.
final class LengthFunctions {
  private LengthFunctions() {}

  static void register(FunctionTable table) {
    table.add(ScalarFuncSig.Length, call -> measuring(call, text -> text.length));
    table.add(ScalarFuncSig.BitLength, call -> measuring(call, text -> 8L * text.length));
    table.add(ScalarFuncSig.CharLength, call -> measuring(call, text -> text.length));
    table.add(ScalarFuncSig.CharLengthUTF8, call -> measuring(call, Utf8::count));
    table.add(
        ScalarFuncSig.ASCII,
        call -> measuring(call, text -> text.length == 0 ? 0 : text[0] & 0xFF));
    table.add(
        ScalarFuncSig.UncompressedLength,
        call -> measuring(call, data -> uncompressedLength(data, call.context())));
  }

  /// COMPRESS puts the original length in front of the compressed data.
  private static long uncompressedLength(byte[] data, EvalContext context) {
    if (data.length > Integer.BYTES) {
      return Integer.toUnsignedLong(ByteBuffer.wrap(data).order(ByteOrder.LITTLE_ENDIAN).getInt());
    }
    if (data.length > 0) {
      context.warn(new SqlException(1259, "ZLIB: Input data corrupted"));
    }
    return 0;
  }
}
