package dev.cairn.coprocessor.function.cast;

import static dev.cairn.coprocessor.type.EvalType.DECIMAL;
import static dev.cairn.coprocessor.type.EvalType.INT;
import static dev.cairn.coprocessor.type.EvalType.REAL;
import static dev.cairn.coprocessor.type.EvalType.STRING;

import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.RowFunction;
import dev.cairn.coprocessor.number.NumberText;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.List;
import java.util.function.Function;
import kvproto.tipb.ScalarFuncSig;

/// The casts among INT, REAL, DECIMAL and STRING.
public final class CastFunctions {
  private CastFunctions() {}

  public static void register(FunctionTable table) {
    add(table, ScalarFuncSig.CastIntAsInt, INT, INT, Cast::intToInt);
    add(table, ScalarFuncSig.CastIntAsReal, INT, REAL, Cast::intToReal);
    add(table, ScalarFuncSig.CastIntAsDecimal, INT, DECIMAL, Cast::intToDecimal);
    add(table, ScalarFuncSig.CastIntAsString, INT, STRING, Cast::intToString);
    add(table, ScalarFuncSig.CastRealAsInt, REAL, INT, Cast::realToInt);
    add(table, ScalarFuncSig.CastRealAsReal, REAL, REAL, Cast::realToReal);
    add(table, ScalarFuncSig.CastRealAsDecimal, REAL, DECIMAL, Cast::realToDecimal);
    add(table, ScalarFuncSig.CastRealAsString, REAL, STRING, Cast::realToString);
    add(table, ScalarFuncSig.CastDecimalAsInt, DECIMAL, INT, Cast::decimalToInt);
    add(table, ScalarFuncSig.CastDecimalAsReal, DECIMAL, REAL, Cast::decimalToReal);
    add(table, ScalarFuncSig.CastDecimalAsDecimal, DECIMAL, DECIMAL, Cast::decimalToDecimal);
    add(table, ScalarFuncSig.CastDecimalAsString, DECIMAL, STRING, Cast::decimalToString);
    add(table, ScalarFuncSig.CastStringAsInt, STRING, INT, Cast::stringToInt);
    add(table, ScalarFuncSig.CastStringAsReal, STRING, REAL, Cast::stringToReal);
    add(table, ScalarFuncSig.CastStringAsDecimal, STRING, DECIMAL, Cast::stringToDecimal);
    add(table, ScalarFuncSig.CastStringAsString, STRING, STRING, Cast::stringToString);
  }

  private static void add(
      FunctionTable table,
      ScalarFuncSig signature,
      EvalType from,
      EvalType to,
      Function<Cast, RowFunction> conversion) {
    table.add(
        signature,
        call -> {
          if (from == to && from != STRING && isBinaryLiteral(call)) {
            return fromBinaryLiteral(call.expect(to, STRING));
          }
          var checked = call.expect(to, from);
          return checked.strict(conversion.apply(new Cast(checked)));
        });
  }

  /// TiDB sends the cast of a literal such as `0x01` to a number as if it were that number already.
  private static boolean isBinaryLiteral(Call call) {
    return call.arguments().size() == 1
        && call.argument(0).isConstant()
        && call.argumentType(0).evalType() == STRING;
  }

  private static Expression fromBinaryLiteral(Call call) {
    var unsigned = SqlType.of(TypeCode.LONGLONG).withFlags(SqlType.UNSIGNED_FLAG);
    var number =
        new Call(call.signature(), unsigned, call.arguments(), call.metadata(), call.context())
            .strict(
                row -> row.setInteger(NumberText.binaryToInteger(row.bytes(0), call.context())));
    var ofNumber = call.withArguments(List.of(number));
    var cast = new Cast(ofNumber);
    return ofNumber.strict(
        switch (call.type().evalType()) {
          case REAL -> cast.intToReal();
          case DECIMAL -> cast.intToDecimal();
          default -> cast.intToInt();
        });
  }
}
