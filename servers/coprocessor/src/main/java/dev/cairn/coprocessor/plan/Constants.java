package dev.cairn.coprocessor.plan;

import dev.cairn.coprocessor.codec.DatumReader;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.decimal.DecimalCodec;
import dev.cairn.coprocessor.expression.Constant;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.time.DateTime;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import dev.cairn.coprocessor.vector.Vectors;
import java.math.BigInteger;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import kvproto.tipb.Expr;

/// Decodes the constants of a plan. The kind of an expression says how its value is encoded, and
/// its field type what the value means.
final class Constants {
  private static final int FSP_MAX = 6;

  private Constants() {}

  static Expression compile(Expr expr, EvalContext context) {
    var declared = SqlType.of(expr.getFieldType());
    var constant = decode(expr, declared, context);
    // A parameter of a prepared statement may be a string where a number is expected.
    boolean needsCast =
        constant.type().evalType() == EvalType.STRING
            && !declared.isHybrid()
            && declared.evalType() != EvalType.STRING;
    return needsCast ? Casts.to(declared, constant, context) : constant;
  }

  /// The members of a value list, which are datums of the type of the value they are compared with.
  static List<Expression> list(Expr expr, SqlType type, EvalContext context) {
    var reader = new DatumReader(expr.getVal().toByteArray());
    var members = new ArrayList<Expression>();
    while (reader.hasRemaining()) {
      context.memory().reserve(ExpressionCompiler.NODE_BYTES);
      members.add(new Constant(type, column -> reader.read(type, context.zone(), column, 0)));
    }
    return members;
  }

  private static Constant decode(Expr expr, SqlType declared, EvalContext context) {
    var bytes = expr.getVal().toByteArray();
    return switch (expr.getTp()) {
      case Null ->
          Constant.ofNull(
              declared.code() == TypeCode.UNSPECIFIED ? SqlType.of(TypeCode.NULL) : declared);
      case Int64 -> integer(as(TypeCode.LONGLONG, declared), word(expr).readComparableInt());
      case Uint64, MysqlEnum, MysqlSet ->
          integer(unsigned(declared), word(expr).readComparableUint());
      case MysqlDuration -> integer(duration(declared), word(expr).readComparableInt());
      case Float32 -> real(declared, (float) word(expr).readComparableFloat());
      case Float64 -> real(declared, word(expr).readComparableFloat());
      case String, Bytes, MysqlHex, MysqlBit -> string(declared, bytes);
      case MysqlDecimal -> decimal(as(TypeCode.DECIMAL, declared), bytes);
      case MysqlTime ->
          dateTime(as(TypeCode.DATETIME, declared), word(expr).readComparableUint(), context);
      case MysqlJson -> json(as(TypeCode.JSON, declared), bytes);
      case TiDBVectorFloat32 -> vector(as(TypeCode.VECTOR, declared), bytes);
      default -> throw RequestException.unsupported(expr.getTp() + " as a scalar expression");
    };
  }

  /// `declared`, with the type code `natural` if its own is for another representation.
  private static SqlType as(TypeCode natural, SqlType declared) {
    boolean fits =
        declared.evalType() == natural.evalType()
            && declared.code() != TypeCode.UNSPECIFIED
            && declared.code() != TypeCode.NULL;
    return fits
        ? declared
        : new SqlType(
            natural,
            declared.flags(),
            SqlType.UNSPECIFIED,
            SqlType.UNSPECIFIED,
            declared.collation(),
            List.of());
  }

  private static SqlType unsigned(SqlType declared) {
    return declared.evalType() == EvalType.INT
        ? declared
        : as(TypeCode.LONGLONG, declared).withFlags(SqlType.UNSIGNED_FLAG);
  }

  private static SqlType duration(SqlType declared) {
    var type = as(TypeCode.TIME, declared);
    return type.decimals() < 0 ? type.withSize(type.length(), FSP_MAX) : type;
  }

  private static DatumReader word(Expr expr) {
    expectLength(expr.getTp().name(), expr.getVal().size(), Long.BYTES);
    return new DatumReader(expr.getVal().toByteArray());
  }

  private static void expectLength(String kind, int actual, int expected) {
    if (actual != expected) {
      throw RequestException.malformed(
          "a constant of kind %s has %d bytes, not %d".formatted(kind, actual, expected));
    }
  }

  private static Constant integer(SqlType type, long value) {
    return new Constant(type, column -> column.setLong(0, value));
  }

  private static Constant real(SqlType declared, double value) {
    return new Constant(as(TypeCode.DOUBLE, declared), column -> column.setDouble(0, value));
  }

  private static Constant bytes(SqlType type, byte[] value) {
    return new Constant(type, column -> column.setBytes(0, value));
  }

  private static Constant string(SqlType declared, byte[] value) {
    if (declared.code() != TypeCode.BIT) {
      return bytes(as(TypeCode.VAR_STRING, declared), value);
    }
    var number = new BigInteger(1, value);
    if (number.bitLength() > Long.SIZE) {
      throw RequestException.malformed("a BIT constant has more than 64 bits");
    }
    return integer(declared, number.longValue());
  }

  private static Constant decimal(SqlType type, byte[] value) {
    expectLength("MysqlDecimal", value.length, DecimalCodec.encodedLength(value, 0));
    return new Constant(type, column -> column.setDecimal(0, DecimalCodec.decode(value, 0)));
  }

  private static Constant dateTime(SqlType type, long packed, EvalContext context) {
    var sent = DateTime.fromPacked(packed, type.code(), Math.clamp(type.decimals(), 0, FSP_MAX));
    var value =
        type.code() == TypeCode.TIMESTAMP ? sent.convertZone(ZoneOffset.UTC, context.zone()) : sent;
    return new Constant(type, column -> column.setDateTime(0, value));
  }

  private static Constant json(SqlType type, byte[] datum) {
    return new Constant(
        type, column -> new DatumReader(datum).read(type, ZoneOffset.UTC, column, 0));
  }

  private static Constant vector(SqlType type, byte[] value) {
    expectLength("TiDBVectorFloat32", value.length, Vectors.encodedLength(value, 0));
    return bytes(type, value);
  }
}
