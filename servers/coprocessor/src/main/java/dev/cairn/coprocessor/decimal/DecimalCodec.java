package dev.cairn.coprocessor.decimal;

import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.context.SqlException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;

/// The binary forms of a [Decimal].
///
/// ```
/// stored = precision:u8 scale:u8 group...
/// chunk  = width:u8 scale:u8 resultScale:u8 negative:u8 word:i32[9]
/// ```
///
/// The digits on each side of the point form groups of nine, counted from the point. A group is a
/// big-endian number in as few bytes as its digits need. All bits of a negative value are inverted,
/// and then the first bit of any value, so that values of one type sort as bytes.
public final class DecimalCodec {
  public static final int CHUNK_BYTES = 4 + Words.COUNT * Integer.BYTES;

  private static final int HEADER_BYTES = 2;
  private static final int FIRST_BIT = 0x80;
  private static final BigInteger BASE = BigInteger.valueOf(Words.BASE);

  private DecimalCodec() {}

  /// The length of the stored form at `offset`, which is checked to lie within the array.
  public static int encodedLength(byte[] bytes, int offset) {
    if (bytes.length - offset <= HEADER_BYTES) {
      throw RequestException.undecodable("a decimal is cut short");
    }
    int precision = bytes[offset] & 0xff;
    int scale = bytes[offset + 1] & 0xff;
    if (precision == 0
        || scale > precision
        || Words.of(precision - scale) + Words.of(scale) > Words.COUNT + 1) {
      throw RequestException.undecodable(
          "a decimal has precision %d and scale %d".formatted(precision, scale));
    }
    int length = HEADER_BYTES + byteCount(precision - scale) + byteCount(scale);
    if (length > bytes.length - offset) {
      throw RequestException.undecodable("a decimal is cut short");
    }
    return length;
  }

  public static Decimal decode(byte[] bytes, int offset) {
    encodedLength(bytes, offset);
    int precision = bytes[offset] & 0xff;
    int scale = bytes[offset + 1] & 0xff;
    int first = offset + HEADER_BYTES;
    boolean negative = (bytes[first] & FIRST_BIT) == 0;
    long small = 0;
    BigInteger large = null;
    int width = 0;
    int position = first;
    for (int done = 0, digits; done < precision; done += digits) {
      digits = groupDigits(done, precision, scale);
      int group = readGroup(bytes, position, digits, position == first, negative);
      position += byteCount(digits);
      if (done < precision - scale && (width > 0 || group != 0)) {
        width += digits;
      }
      if (large == null && small < Words.powerOfTen(Words.LONG_DIGITS - digits)) {
        small = small * Words.powerOfTen(digits) + group;
      } else {
        large =
            (large == null ? BigInteger.valueOf(small) : large)
                .multiply(BigInteger.valueOf(Words.powerOfTen(digits)))
                .add(BigInteger.valueOf(group));
      }
    }
    if (Words.of(width) + Words.of(scale) > Words.COUNT) {
      throw RequestException.undecodable("a decimal has too many digits");
    }
    if (large == null && scale <= Words.LONG_DIGITS) {
      return Decimal.compact(negative ? -small : small, width, scale, scale);
    }
    var value = large == null ? BigDecimal.valueOf(small, scale) : new BigDecimal(large, scale);
    return Decimal.create(negative ? value.negate() : value, width, scale, scale);
  }

  private static int readGroup(
      byte[] bytes, int position, int digits, boolean isFirst, boolean negative) {
    int mask = negative ? 0xff : 0;
    int group = (bytes[position] ^ mask ^ (isFirst ? FIRST_BIT : 0)) & 0xff;
    for (int i = 1; i < byteCount(digits); i++) {
      group = group << 8 | ((bytes[position + i] ^ mask) & 0xff);
    }
    if (group < 0 || group >= Words.powerOfTen(digits)) {
      throw RequestException.undecodable("a decimal has an invalid group of digits");
    }
    return group;
  }

  /// The stored form, rounded to `scale` but at most [Decimal#SCALE_MAX] fractional digits. If
  /// `precision` is not positive or `scale` is negative, both are the value's own.
  public static byte[] encode(Decimal value, int precision, int scale) {
    if (precision <= 0 || scale < 0) {
      // Digits that are rounded away must not count, or the precision may exceed what TiDB reads.
      var own = value.scale() > Decimal.SCALE_MAX ? value.round(Decimal.SCALE_MAX) : value;
      return encode(own, Math.max(1, own.integerDigits() + own.scale()), own.scale());
    }
    int kept = Math.min(scale, Decimal.SCALE_MAX);
    if (value.scale() > kept) {
      return encode(value.round(kept), precision, kept);
    }
    if (precision > Words.COUNT * Words.DIGITS || value.integerDigits() > precision - kept) {
      throw SqlException.outOfRange("DECIMAL", "(%d, %d)".formatted(precision, scale));
    }
    var bytes = new byte[HEADER_BYTES + byteCount(precision - kept) + byteCount(kept)];
    bytes[0] = (byte) precision;
    bytes[1] = (byte) kept;
    int integerWords = Words.of(precision - kept);
    var words = words(value, integerWords, Words.of(kept));
    int position = HEADER_BYTES;
    int nonZero = 0;
    for (int i = 0, done = 0; i < words.length; i++) {
      int digits = groupDigits(done, precision, kept);
      int unused = i < integerWords ? 0 : Words.DIGITS - digits;
      int group = words[i] / (int) Words.powerOfTen(unused);
      nonZero |= group;
      for (int shift = 8 * (byteCount(digits) - 1); shift >= 0; shift -= 8) {
        bytes[position++] = (byte) (group >>> shift);
      }
      done += digits;
    }
    if (value.signum() < 0 && nonZero != 0) {
      for (int i = HEADER_BYTES; i < bytes.length; i++) {
        bytes[i] = (byte) ~bytes[i];
      }
    }
    bytes[HEADER_BYTES] ^= (byte) FIRST_BIT;
    return bytes;
  }

  /// Appends [#CHUNK_BYTES] bytes to a little-endian buffer.
  public static void writeChunk(Decimal value, ByteBuffer out) {
    int width = value.width() == 0 && value.scale() == 0 ? 1 : value.width();
    out.put((byte) width).put((byte) value.scale()).put((byte) value.resultScale());
    out.put((byte) (value.signum() < 0 ? 1 : 0));
    var words = words(value, Words.of(width), Words.of(value.scale()));
    for (int i = 0; i < Words.COUNT; i++) {
      out.putInt(i < words.length ? words[i] : 0);
    }
  }

  /// Bytes that are equal exactly for equal values.
  public static byte[] hashKey(Decimal value) {
    if (value.isCompact()) {
      return hashKey(value.unscaled(), value.scale());
    }
    var stripped = value.value().stripTrailingZeros();
    int scale = Math.max(0, stripped.scale());
    var shortest = Decimal.create(stripped, 0, scale, scale);
    if (shortest.isCompact()) {
      return hashKey(shortest.unscaled(), scale);
    }
    var digits = shortest.value().unscaledValue().toByteArray();
    return ByteBuffer.allocate(1 + digits.length).put((byte) ~scale).put(digits).array();
  }

  private static byte[] hashKey(long unscaled, int scale) {
    long digits = unscaled;
    int shortest = scale;
    for (; shortest > 0 && digits % 10 == 0; shortest--) {
      digits /= 10;
    }
    return ByteBuffer.allocate(1 + Long.BYTES).put((byte) shortest).putLong(digits).array();
  }

  /// The magnitude in base 10^9, most significant word first.
  private static int[] words(Decimal value, int integerWords, int fractionWords) {
    var words = new int[integerWords + fractionWords];
    if (!value.isCompact()) {
      var rest =
          value.value().setScale(fractionWords * Words.DIGITS, RoundingMode.DOWN).unscaledValue();
      rest = rest.abs();
      for (int i = words.length - 1; i >= 0 && rest.signum() != 0; i--) {
        var parts = rest.divideAndRemainder(BASE);
        words[i] = parts[1].intValue();
        rest = parts[0];
      }
      return words;
    }
    long unit = Words.powerOfTen(value.scale());
    long integer = Math.abs(value.unscaled()) / unit;
    long fraction =
        (Math.abs(value.unscaled()) - integer * unit)
            * Words.powerOfTen(Words.LONG_DIGITS - value.scale());
    for (int i = integerWords - 1; i >= 0 && integer != 0; i--) {
      words[i] = (int) (integer % Words.BASE);
      integer /= Words.BASE;
    }
    for (int i = integerWords; i < words.length && fraction != 0; i++) {
      words[i] = (int) (fraction / Words.BASE);
      fraction = fraction % Words.BASE * Words.BASE;
    }
    return words;
  }

  /// The size of the group that follows the first `done` digits.
  private static int groupDigits(int done, int precision, int scale) {
    int beforePoint = precision - scale - done;
    return beforePoint > 0
        ? (beforePoint - 1) % Words.DIGITS + 1
        : Math.min(Words.DIGITS, precision - done);
  }

  /// The bytes for `digits` digits on one side of the point.
  private static int byteCount(int digits) {
    return digits / Words.DIGITS * Integer.BYTES + (digits % Words.DIGITS + 1) / 2;
  }
}
