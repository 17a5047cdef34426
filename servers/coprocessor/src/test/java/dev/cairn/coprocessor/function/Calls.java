package dev.cairn.coprocessor.function;

import com.google.protobuf.ByteString;
import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.context.TestContexts;
import dev.cairn.coprocessor.decimal.TestDecimals;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Constant;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.json.Json;
import dev.cairn.coprocessor.number.Reals;
import dev.cairn.coprocessor.time.TimeValues;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import kvproto.tipb.ScalarFuncSig;

/// Evaluates scalar functions on literal values, within one statement.
public final class Calls {
  public static final SqlType INT = SqlType.of(TypeCode.LONGLONG);
  public static final SqlType UNSIGNED = INT.withFlags(SqlType.UNSIGNED_FLAG);
  public static final SqlType REAL = SqlType.of(TypeCode.DOUBLE);
  public static final SqlType DECIMAL = SqlType.of(TypeCode.DECIMAL);
  public static final SqlType BINARY = SqlType.of(TypeCode.VAR_STRING);

  /// A string with the collation `utf8mb4_bin`.
  public static final SqlType TEXT = BINARY.withCollation(-46);

  private static final Batch NO_COLUMNS =
      (offset, _) -> {
        throw new AssertionError("a call on literals read column " + offset);
      };

  private final EvalContext context;

  /// Evaluates as a SELECT in UTC does.
  public Calls() {
    this(TestContexts.select());
  }

  public Calls(EvalContext context) {
    this.context = context;
  }

  /// Evaluates as an INSERT in strict mode does: a truncation or a division by zero is an error.
  public static Calls strict() {
    return new Calls(
        new EvalContext(
            EvalContext.Flag.IN_INSERT.mask(),
            EvalContext.Settings.DEFAULT,
            TestContexts.resources()));
  }

  public static Constant integer(long value) {
    return new Constant(INT, column -> column.setLong(0, value));
  }

  public static Constant unsigned(long value) {
    return new Constant(UNSIGNED, column -> column.setLong(0, value));
  }

  public static Constant real(double value) {
    return new Constant(REAL, column -> column.setDouble(0, value));
  }

  public static Constant decimal(String value) {
    return new Constant(DECIMAL, column -> column.setDecimal(0, TestDecimals.parse(value)));
  }

  public static Constant text(String value) {
    return bytes(TEXT, value.getBytes(StandardCharsets.UTF_8));
  }

  public static Constant bytes(SqlType type, byte[] value) {
    return new Constant(type, column -> column.setBytes(0, value));
  }

  public static Constant sqlNull() {
    return Constant.ofNull(SqlType.of(TypeCode.NULL));
  }

  /// The value of an expression without columns, in row 0.
  public static Column evaluate(Expression expression) {
    var rows = new Rows();
    rows.setFirst(1);
    return expression.evaluate(NO_COLUMNS, rows);
  }

  /// A row of a column as text, or `NULL`.
  public static String show(SqlType type, Column column, int row) {
    if (column.isNull(row)) {
      return "NULL";
    }
    return switch (column.type()) {
      case INT ->
          type.isUnsigned()
              ? Long.toUnsignedString(column.getLong(row))
              : Long.toString(column.getLong(row));
      case REAL -> showReal(column.getDouble(row));
      case DECIMAL -> column.getDecimal(row).toString();
      case STRING -> new String(column.getBytes(row), StandardCharsets.UTF_8);
      case DATETIME -> column.getDateTime(row).toString();
      case DURATION -> TimeValues.format(column.getLong(row), Math.max(0, type.decimals()));
      case JSON -> new String(Json.toText(column.getBytes(row)), StandardCharsets.UTF_8);
      case VECTOR -> HexFormat.of().formatHex(column.getBytes(row));
    };
  }

  private static String showReal(double value) {
    boolean isModerate = Math.abs(value) >= 1 && Math.abs(value) < 1e21;
    return isModerate ? Reals.toPlainString(value) : Reals.toGeneralString(value);
  }

  public EvalContext context() {
    return context;
  }

  /// Compiles a call, for example to use it as an argument.
  public Expression compile(ScalarFuncSig signature, SqlType result, Expression... arguments) {
    return Functions.TABLE.compile(
        new Call(signature, result, List.of(arguments), ByteString.EMPTY, context));
  }

  /// The result of a call as text, or `NULL`.
  public String call(ScalarFuncSig signature, SqlType result, Expression... arguments) {
    return show(result, evaluate(compile(signature, result, arguments)), 0);
  }

  /// The codes of the warnings so far.
  public List<Integer> warningCodes() {
    return context.warnings().stream().map(SqlException::code).toList();
  }
}
