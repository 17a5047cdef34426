package dev.cairn.coprocessor.function.cast;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.decimal.Decimal;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.expression.RowFunction;
import dev.cairn.coprocessor.number.Decimals;
import dev.cairn.coprocessor.number.NumberText;
import dev.cairn.coprocessor.number.Reals;
import dev.cairn.coprocessor.number.ResultTypes;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import kvproto.tipb.InUnionMetadata;

/// The conversions for one call. In a UNION, a negative number becomes zero instead of unsigned.
final class Cast {
  private final Call call;
  private final EvalContext context;
  private final SqlType from;
  private final SqlType to;
  private final boolean inUnion;
  private final boolean clampsNegative;

  Cast(Call call) {
    this.call = call;
    this.context = call.context();
    this.from = call.argumentType(0);
    this.to = call.type();
    this.inUnion = isInUnion(call.metadata());
    this.clampsNegative = inUnion && to.isUnsigned();
  }

  private static boolean isInUnion(ByteString metadata) {
    try {
      return !metadata.isEmpty() && InUnionMetadata.parseFrom(metadata).getInUnion();
    } catch (InvalidProtocolBufferException e) {
      throw RequestException.malformed("the settings of a cast cannot be parsed", e);
    }
  }

  RowFunction intToInt() {
    return row -> row.setInteger(clampsNegative ? Math.max(0, row.integer(0)) : row.integer(0));
  }

  RowFunction intToReal() {
    if (!from.isUnsigned() && !to.isUnsigned()) {
      return row -> row.setReal((double) row.integer(0));
    }
    return row -> row.setReal(Reals.ofUnsigned(asUnsigned(row.integer(0))));
  }

  RowFunction intToDecimal() {
    if (!from.isUnsigned() && !to.isUnsigned()) {
      return row -> setDecimal(row, Decimal.of(row.integer(0)));
    }
    return row -> setDecimal(row, Decimal.ofUnsigned(asUnsigned(row.integer(0))));
  }

  RowFunction intToString() {
    return row -> {
      long value = row.integer(0);
      var text = from.isUnsigned() ? Long.toUnsignedString(value) : Long.toString(value);
      StringResults.set(row, value == 0 && from.code() == TypeCode.YEAR ? "0000" : text, call);
    };
  }

  RowFunction realToInt() {
    if (to.isUnsigned()) {
      return row -> row.setInteger(Reals.toUnsigned(clamp(row.real(0)), context));
    }
    return row -> row.setInteger(Reals.toSigned(row.real(0), context));
  }

  RowFunction realToReal() {
    return row -> row.setReal(clamp(row.real(0)));
  }

  RowFunction realToDecimal() {
    return row ->
        setDecimal(
            row, inUnion && row.real(0) < 0 ? Decimal.ZERO : Reals.toDecimal(row.real(0), context));
  }

  RowFunction realToString() {
    if (from.code() == TypeCode.FLOAT) {
      return row -> StringResults.set(row, Reals.floatToPlainString((float) row.real(0)), call);
    }
    return row -> StringResults.set(row, Reals.toPlainString(row.real(0)), call);
  }

  RowFunction decimalToInt() {
    return row ->
        row.setInteger(Decimals.toInteger(clamp(row.decimal(0)), to.isUnsigned(), context));
  }

  RowFunction decimalToReal() {
    return row -> row.setReal(clamp(row.decimal(0)).toDouble());
  }

  RowFunction decimalToDecimal() {
    return row -> setDecimal(row, clamp(row.decimal(0)));
  }

  RowFunction decimalToString() {
    return row -> StringResults.set(row, row.decimal(0).toFullString(), call);
  }

  RowFunction stringToInt() {
    return row ->
        row.setInteger(
            isClamped(row.bytes(0))
                ? 0
                : NumberText.castToInteger(row.bytes(0), to.isUnsigned(), context));
  }

  RowFunction stringToReal() {
    return row ->
        row.setReal(ResultTypes.fit(clamp(NumberText.toDouble(row.bytes(0), true, context)), to));
  }

  RowFunction stringToDecimal() {
    return row ->
        setDecimal(
            row,
            isClamped(row.bytes(0))
                ? Decimal.ZERO
                : NumberText.toDecimal(row.bytes(0), context, call.rowByRow()));
  }

  RowFunction stringToString() {
    return row -> StringResults.set(row, row.bytes(0), call);
  }

  private void setDecimal(Row row, Decimal value) {
    row.setDecimal(ResultTypes.fit(value, to, context));
  }

  private long asUnsigned(long value) {
    return inUnion && !from.isUnsigned() && value < 0 ? 0 : value;
  }

  private double clamp(double value) {
    return clampsNegative && value < 0 ? 0 : value;
  }

  private Decimal clamp(Decimal value) {
    return clampsNegative && value.signum() < 0 ? Decimal.ZERO : value;
  }

  private boolean isClamped(byte[] text) {
    if (!clampsNegative) {
      return false;
    }
    var trimmed = NumberText.trim(text);
    return trimmed.length() > 1 && trimmed.startsWith("-");
  }
}
