package dev.cairn.client.typed;

import com.google.common.primitives.Primitives;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonSyntaxException;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Reads JSON numbers without changing them. Gson would read each untyped one as a `Double`, and
/// round or wrap some that do not fit an integer field.
final class JsonNumbers {
  private static final Pattern INTEGER = Pattern.compile("-?[0-9]+");

  private JsonNumbers() {}

  static GsonBuilder keepExact(GsonBuilder gson) {
    gson.setObjectToNumberStrategy(JsonNumbers::readUntyped);
    gson.setNumberToNumberStrategy(JsonNumbers::readUntyped);
    register(gson, Long.class, BigDecimal::longValueExact);
    register(gson, Integer.class, BigDecimal::intValueExact);
    register(gson, Short.class, BigDecimal::shortValueExact);
    register(gson, Byte.class, BigDecimal::byteValueExact);
    return gson;
  }

  /// An integer is a `Long` if it fits, and another number is a `Double` if that is written back as
  /// the same text.
  private static Number readUntyped(JsonReader in) throws IOException {
    var text = in.nextString();
    if (INTEGER.matcher(text).matches()) {
      var integer = new BigInteger(text);
      if (integer.bitLength() < Long.SIZE) {
        return integer.longValue();
      }
      return integer;
    }
    double nearest = Double.parseDouble(text);
    if (Double.toString(nearest).equals(text)) {
      return nearest;
    }
    return new BigDecimal(text);
  }

  private static <N extends Number> void register(
      GsonBuilder gson, Class<N> type, Function<BigDecimal, N> narrow) {
    var primitive = Primitives.unwrap(type);
    var adapter =
        new TypeAdapter<N>() {
          @Override
          public void write(JsonWriter out, N value) throws IOException {
            out.value(value.longValue());
          }

          @Override
          public N read(JsonReader in) throws IOException {
            var text = in.nextString();
            try {
              return narrow.apply(new BigDecimal(text));
            } catch (ArithmeticException | NumberFormatException e) {
              throw new JsonSyntaxException(
                  "the value at " + in.getPreviousPath() + " does not fit the type " + primitive,
                  e);
            }
          }
        }.nullSafe();
    gson.registerTypeAdapter(type, adapter).registerTypeAdapter(primitive, adapter);
  }
}
