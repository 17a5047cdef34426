package dev.cairn.functions.builtin;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.functions.CallContext;
import dev.cairn.functions.FunctionException;
import dev.cairn.functions.StoreFunction;
import java.util.Arrays;
import java.util.Map;
import java.util.function.LongBinaryOperator;
import kvproto.cairnpb.PutIfArgument;
import kvproto.cairnpb.UpdateArgument;

/// The built-in functions. `cairn_function.proto` describes their arguments.
public final class BuiltIns {
  public static final Map<String, StoreFunction> BY_NAME =
      Map.of(
          "add",
          context -> combine(context, BuiltIns::add),
          "min",
          context -> combine(context, Math::min),
          "max",
          context -> combine(context, Math::max),
          "append",
          BuiltIns::append,
          "put_if",
          BuiltIns::putIf,
          "scan",
          FilteredScan::run);

  private BuiltIns() {}

  /// Returns the new value. A missing key gets the operand.
  private static ByteString combine(CallContext context, LongBinaryOperator operator) {
    var argument = Arguments.parse(UpdateArgument.parser(), context);
    var key = Arguments.onlyKey(context);
    long operand = number(argument.getOperand().toByteArray(), "the operand for ", key);
    byte[] old = context.get(key);
    var result =
        text(
            old == null
                ? operand
                : operator.applyAsLong(number(old, "the value of ", key), operand));
    context.update(key, result.toByteArray(), argument.getTtlSeconds());
    return result;
  }

  private static long add(long value, long delta) {
    try {
      return Math.addExact(value, delta);
    } catch (ArithmeticException e) {
      throw new FunctionException(value + " + " + delta + " overflows a 64-bit integer", e);
    }
  }

  /// Returns the new length.
  private static ByteString append(CallContext context) {
    var argument = Arguments.parse(UpdateArgument.parser(), context);
    var key = Arguments.onlyKey(context);
    byte[] old = context.get(key);
    byte[] suffix = argument.getOperand().toByteArray();
    byte[] value = old == null ? suffix : Bytes.concat(old, suffix);
    context.update(key, value, argument.getTtlSeconds());
    return text(value.length);
  }

  private static ByteString putIf(CallContext context) {
    var argument = Arguments.parse(PutIfArgument.parser(), context);
    for (var condition : argument.getConditionsList()) {
      byte[] expected = condition.hasValue() ? condition.getValue().toByteArray() : null;
      if (!Arrays.equals(expected, context.get(Key.of(condition.getKey().toByteArray())))) {
        return ByteString.copyFromUtf8("false");
      }
    }
    for (var write : argument.getWritesList()) {
      var key = Key.of(write.getKey().toByteArray());
      if (write.hasValue()) {
        context.put(key, write.getValue().toByteArray(), argument.getTtlSeconds());
      } else {
        context.delete(key);
      }
    }
    return ByteString.copyFromUtf8("true");
  }

  private static long number(byte[] text, String what, Key key) {
    var number = Arguments.decimal(text);
    if (number == null) {
      throw new FunctionException(what + key + " is not a decimal 64-bit integer");
    }
    return number;
  }

  private static ByteString text(long number) {
    return ByteString.copyFromUtf8(Long.toString(number));
  }
}
