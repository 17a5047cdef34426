package dev.cairn.client.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Utf8;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import dev.cairn.client.internal.Names;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.UUID;

/// The built-in codecs. Except for [#LONG_TEXT] and JSON, their bytes sort as the values do.
public final class Codecs {
  /// The bytes themselves.
  public static final Codec<byte[]> BYTES = Codec.of(byte[]::clone, byte[]::clone);

  /// Strict UTF-8, which sorts by code point.
  public static final Codec<String> STRING = Codec.of(Codecs::toUtf8, Codecs::fromUtf8);

  /// Eight big-endian bytes, with the sign bit inverted.
  public static final Codec<Long> LONG =
      Codec.of(
          value -> Longs.toByteArray(value ^ Long.MIN_VALUE),
          bytes -> exactly(Long.BYTES, bytes).getLong() ^ Long.MIN_VALUE);

  /// Stored as a [#LONG], so the type can be widened later.
  public static final Codec<Integer> INT = LONG.map(Ints::checkedCast, Integer::longValue);

  /// Sorts as [Double#compare] does.
  public static final Codec<Double> DOUBLE =
      LONG.map(
          bits -> Double.longBitsToDouble(invertIfNegative(bits)),
          value -> invertIfNegative(Double.doubleToLongBits(value)));

  /// Decimal digits, which people and other clients can read.
  public static final Codec<Long> LONG_TEXT =
      STRING.map(Long::valueOf, value -> Long.toString(value));

  /// Sixteen bytes, which sort as the text form does.
  public static final Codec<UUID> UUID =
      Codec.of(
          id ->
              ByteBuffer.allocate(2 * Long.BYTES)
                  .putLong(id.getMostSignificantBits())
                  .putLong(id.getLeastSignificantBits())
                  .array(),
          bytes -> {
            var in = exactly(2 * Long.BYTES, bytes);
            return new UUID(in.getLong(), in.getLong());
          });

  /// The Unix seconds as a [#LONG], and then four bytes of nanoseconds.
  public static final Codec<Instant> INSTANT =
      Codec.of(
          time ->
              ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                  .put(LONG.encode(time.getEpochSecond()))
                  .putInt(time.getNano())
                  .array(),
          Codecs::toInstant);

  private Codecs() {}

  /// Sorts by the first element, and then by the second.
  public static <A, B> PairCodec<A, B> tuple(Codec<A> first, Codec<B> second) {
    return new PairCodec<>(first, second);
  }

  /// The same for three elements. For more, nest tuples.
  public static <A, B, C> TripleCodec<A, B, C> tuple(
      Codec<A> first, Codec<B> second, Codec<C> third) {
    return new TripleCodec<>(first, second, third);
  }

  /// The fields of a record as JSON. Unknown fields are skipped, and missing ones are null or zero.
  ///
  /// A number that is declared as `Object` or `Number` keeps its exact value. An integer is read as
  /// a `Long` or `BigInteger`, and any other as a `Double` or `BigDecimal`.
  ///
  /// Jackson's annotations have no effect, so a record that hides a field with one, such as
  /// `@JsonIgnore`, is read but not written.
  public static <T> Codec<T> json(Class<T> type) {
    return new JsonCodec<>(type);
  }

  private static long invertIfNegative(long bits) {
    return bits < 0 ? bits ^ Long.MAX_VALUE : bits;
  }

  private static ByteBuffer exactly(int length, byte[] bytes) {
    if (bytes.length != length) {
      throw new IllegalArgumentException("it has " + bytes.length + " bytes, not " + length);
    }
    return ByteBuffer.wrap(bytes);
  }

  private static Instant toInstant(byte[] bytes) {
    var in = exactly(Long.BYTES + Integer.BYTES, bytes);
    long seconds = in.getLong() ^ Long.MIN_VALUE;
    int nanos = in.getInt();
    if (seconds < Instant.MIN.getEpochSecond()
        || seconds > Instant.MAX.getEpochSecond()
        || nanos < 0
        || nanos > Instant.MAX.getNano()) {
      throw new IllegalArgumentException("it is outside the range of an Instant");
    }
    return Instant.ofEpochSecond(seconds, nanos);
  }

  private static byte[] toUtf8(String text) {
    Names.checkEncodable("the text", text);
    return text.getBytes(UTF_8);
  }

  private static String fromUtf8(byte[] bytes) {
    if (!Utf8.isWellFormed(bytes)) {
      throw new IllegalArgumentException("it is not valid UTF-8");
    }
    return new String(bytes, UTF_8);
  }
}
