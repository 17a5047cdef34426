package dev.cairn.functions.builtin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.primitives.Longs;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.cairn.base.bytes.Key;
import dev.cairn.functions.CallContext;
import dev.cairn.functions.FunctionException;
import org.jspecify.annotations.Nullable;

/// Parses the input of built-in functions.
final class Arguments {
  private static final int DECIMAL_BYTES_MAX = 20;

  private Arguments() {}

  static <T> T parse(Parser<T> parser, CallContext context) {
    try {
      return parser.parseFrom(context.argument());
    } catch (InvalidProtocolBufferException e) {
      throw new FunctionException(
          "the argument is not the message of cairn_function.proto that this function takes", e);
    }
  }

  static Key onlyKey(CallContext context) {
    if (context.keys().size() != 1) {
      throw new FunctionException("it takes one key or range, not " + context.keys().size());
    }
    return context.keys().getFirst();
  }

  /// Null unless `text` is a decimal 64-bit integer.
  static @Nullable Long decimal(byte[] text) {
    return text.length > DECIMAL_BYTES_MAX ? null : Longs.tryParse(new String(text, ISO_8859_1));
  }
}
