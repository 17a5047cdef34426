package dev.cairn.coprocessor.function.string;

import static dev.cairn.coprocessor.type.EvalType.DECIMAL;
import static dev.cairn.coprocessor.type.EvalType.STRING;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.coprocessor.collation.Utf8;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.decimal.Decimal;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.UUID;
import java.util.stream.IntStream;
import kvproto.tipb.ScalarFuncSig;

/// UUID, UUID_VERSION and UUID_TIMESTAMP. The layouts are those of RFC 9562.
final class UuidFunctions {
  /// From the start of the Gregorian calendar to 1970, in the UUID's unit of 100 ns.
  private static final long UNIX_EPOCH_TICKS = 122_192_928_000_000_000L;

  private static final long TICKS_PER_MILLI = 10_000;
  private static final long TICKS_PER_MICRO = 10;
  private static final long MULTICAST_BIT = 1L << 40;
  private static final String URN_PREFIX = "urn:uuid:";
  private static final int PLAIN_LENGTH = 32;
  private static final int DASHED_LENGTH = 36;
  private static final int SHOWN_CHARACTERS_MAX = 128;

  private UuidFunctions() {}

  static void register(FunctionTable table) {
    table.add(
        ScalarFuncSig.UUID,
        call -> call.expect(STRING).eager(row -> row.setBytes(generate(call.context()))));
    table.add(
        ScalarFuncSig.UUIDVersion,
        call -> StringFunctions.measuring(call, text -> version(highBits(text, "uuid_version"))));
    table.add(
        ScalarFuncSig.UUIDTimestamp,
        call -> call.expect(DECIMAL, STRING).eager(UuidFunctions::timestamp));
  }

  /// Version 1. The clock sequence, the node and the ticks within the millisecond are random, so
  /// that requests and stores need no coordination.
  private static byte[] generate(EvalContext context) {
    long ticks =
        UNIX_EPOCH_TICKS
            + context.now().toEpochMilli() * TICKS_PER_MILLI
            + context.random().nextInt((int) TICKS_PER_MILLI);
    long high = ticks << 32 | (ticks >>> 32 & 0xFFFF) << 16 | 0x1000 | (ticks >>> 48 & 0xFFF);
    long low = context.random().nextLong() >>> 2 | Long.MIN_VALUE | MULTICAST_BIT;
    return new UUID(high, low).toString().getBytes(US_ASCII);
  }

  private static int version(long high) {
    return (int) (high >>> 12 & 0xF);
  }

  /// Seconds since 1970, or NULL for a version without a time.
  private static void timestamp(Row row) {
    long high = highBits(row.bytes(0), "uuid_timestamp");
    switch (version(high)) {
      case 1 -> setTime(row, (high & 0xFFF) << 48 | (high >>> 16 & 0xFFFF) << 32 | high >>> 32);
      case 6 -> setTime(row, high >>> 16 << 12 | (high & 0xFFF));
      case 7 -> setTime(row, UNIX_EPOCH_TICKS + (high >>> 16) * TICKS_PER_MILLI);
      default -> {}
    }
  }

  private static void setTime(Row row, long ticks) {
    row.setDecimal(Decimal.of(BigDecimal.valueOf((ticks - UNIX_EPOCH_TICKS) / TICKS_PER_MICRO, 6)));
  }

  /// The first half of a UUID, which holds its version and time.
  private static long highBits(byte[] text, String function) {
    var digits = digits(new String(text, ISO_8859_1));
    if (digits.length() != PLAIN_LENGTH || !digits.chars().allMatch(HexFormat::isHexDigit)) {
      var shown = new String(text, 0, Utf8.skip(text, 0, SHOWN_CHARACTERS_MAX), UTF_8);
      throw new SqlException(
          1411, "Incorrect string value: '" + shown + "' for function " + function);
    }
    return HexFormat.fromHexDigitsToLong(digits, 0, PLAIN_LENGTH / 2);
  }

  /// Removes the dashes and a URN prefix or braces. TiDB takes any two characters as braces.
  private static String digits(String text) {
    int start;
    if (text.length() == DASHED_LENGTH || text.length() == DASHED_LENGTH + 2) {
      start = (text.length() - DASHED_LENGTH) / 2;
    } else if (text.length() == URN_PREFIX.length() + DASHED_LENGTH
        && text.regionMatches(true, 0, URN_PREFIX, 0, URN_PREFIX.length())) {
      start = URN_PREFIX.length();
    } else {
      return text;
    }
    var dashed = text.substring(start, start + DASHED_LENGTH);
    return IntStream.of(8, 13, 18, 23).allMatch(i -> dashed.charAt(i) == '-')
        ? dashed.replace("-", "")
        : text;
  }
}
