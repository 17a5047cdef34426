package dev.cairn.coprocessor.function.string;

import static dev.cairn.coprocessor.type.EvalType.STRING;

import dev.cairn.coprocessor.collation.CharacterSet;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import kvproto.tipb.ScalarFuncSig;

/// The conversions between text and binary strings that TiDB inserts into expressions.
final class CharsetFunctions {
  private static final int SHOWN_BYTES_MAX = 6;
  private static final byte DELETE = 0x7F;

  private CharsetFunctions() {}

  static void register(FunctionTable table) {
    table.add(ScalarFuncSig.ToBinary, CharsetFunctions::toBinary);
    table.add(ScalarFuncSig.FromBinary, CharsetFunctions::fromBinary);
  }

  private static Expression toBinary(Call call) {
    var checked = call.expect(STRING, STRING);
    return StringFunctions.mapping(checked, CharacterSet.of(checked.argumentType(0))::encode);
  }

  private static Expression fromBinary(Call call) {
    var characterSet = CharacterSet.of(call.type());
    return StringFunctions.mapping(
        call,
        bytes -> {
          var text = characterSet.decode(bytes);
          if (text == null) {
            throw new SqlException(
                3854,
                "Cannot convert string '%s' from binary to %s"
                    .formatted(show(bytes), characterSet.sqlName()));
          }
          return text;
        });
  }

  private static String show(byte[] bytes) {
    var shown = new StringBuilder();
    for (int i = 0; i < Math.min(bytes.length, SHOWN_BYTES_MAX); i++) {
      if (bytes[i] < ' ') {
        shown.append("\\x%02X".formatted(bytes[i]));
      } else if (bytes[i] != DELETE) {
        shown.append((char) bytes[i]);
      }
    }
    return shown.append(bytes.length > SHOWN_BYTES_MAX ? "..." : "").toString();
  }
}
