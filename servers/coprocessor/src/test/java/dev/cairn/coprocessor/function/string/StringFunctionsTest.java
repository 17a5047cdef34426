package dev.cairn.coprocessor.function.string;

import static dev.cairn.coprocessor.function.Calls.BINARY;
import static dev.cairn.coprocessor.function.Calls.DECIMAL;
import static dev.cairn.coprocessor.function.Calls.INT;
import static dev.cairn.coprocessor.function.Calls.TEXT;
import static dev.cairn.coprocessor.function.Calls.bytes;
import static dev.cairn.coprocessor.function.Calls.integer;
import static dev.cairn.coprocessor.function.Calls.real;
import static dev.cairn.coprocessor.function.Calls.sqlNull;
import static dev.cairn.coprocessor.function.Calls.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.context.TestContexts;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.function.Calls;
import dev.cairn.coprocessor.type.SqlType;
import java.math.BigDecimal;
import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import kvproto.tipb.FieldType;
import kvproto.tipb.ScalarFuncSig;
import org.junit.jupiter.api.Test;

class StringFunctionsTest {
  private static final SqlType INT_GENERAL_CI = INT.withCollation(-45);

  private final Calls calls = new Calls();

  private String string(ScalarFuncSig signature, Expression... arguments) {
    return calls.call(signature, TEXT, arguments);
  }

  private String number(ScalarFuncSig signature, Expression... arguments) {
    return calls.call(signature, INT, arguments);
  }

  private static Expression hex(SqlType type, String digits) {
    return bytes(type, HexFormat.of().parseHex(digits));
  }

  private String substring(long position, long length) {
    return string(
        ScalarFuncSig.Substring3ArgsUTF8, text("aé中😀z"), integer(position), integer(length));
  }

  private String conv(String digits, long from, long to) {
    return string(ScalarFuncSig.Conv, text(digits), integer(from), integer(to));
  }

  @Test
  void lengthsCountBytesOrCharacters() {
    assertThat(number(ScalarFuncSig.Length, text("é中"))).isEqualTo("5");
    assertThat(number(ScalarFuncSig.BitLength, text("é中"))).isEqualTo("40");
    assertThat(number(ScalarFuncSig.CharLengthUTF8, text("é中"))).isEqualTo("2");
    assertThat(number(ScalarFuncSig.ASCII, text("é"))).isEqualTo("195");
    assertThat(number(ScalarFuncSig.ASCII, text(""))).isEqualTo("0");
  }

  @Test
  void caseChangesOneCharacterAtATime() {
    assertThat(string(ScalarFuncSig.UpperUTF8, text("@az[ß ǆ ɐ ƛ"))).isEqualTo("@AZ[ß Ǆ Ɐ ƛ");
    assertThat(string(ScalarFuncSig.LowerUTF8, text("ΟΣ İ"))).isEqualTo("οσ i");
    assertThat(string(ScalarFuncSig.LowerUTF8, text("@AZ["))).isEqualTo("@az[");
    assertThat(string(ScalarFuncSig.Upper, text("a"))).isEqualTo("a");
    assertThat(string(ScalarFuncSig.UpperUTF8, hex(TEXT, "61e4b8"))).isEqualTo("A\uFFFD\uFFFD");
  }

  @Test
  void substringCountsFromEitherEnd() {
    assertThat(substring(2, 3)).isEqualTo("é中😀");
    assertThat(substring(-2, 9)).isEqualTo("😀z");
    assertThat(substring(1, Long.MAX_VALUE)).isEqualTo("aé中😀z");
    assertThat(string(ScalarFuncSig.Substring2Args, text("éab"), integer(3))).isEqualTo("ab");
    assertThat(string(ScalarFuncSig.RightUTF8, text("aé中"), integer(2))).isEqualTo("é中");
    assertThat(string(ScalarFuncSig.Right, text("ab"), integer(Long.MAX_VALUE))).isEqualTo("ab");
  }

  @Test
  void aSubstringOutsideTheStringIsEmpty() {
    assertThat(List.of(substring(0, 1), substring(6, 1), substring(-6, 9), substring(1, -1)))
        .containsOnly("");
    assertThat(substring(Long.MIN_VALUE, 1)).isEmpty();
    assertThat(substring(2, Long.MAX_VALUE)).isEmpty();
  }

  @Test
  void concatIsNullForANullAndConcatWsSkipsIt() {
    assertThat(string(ScalarFuncSig.Concat, text("a"), text("é"))).isEqualTo("aé");
    assertThat(string(ScalarFuncSig.Concat, text("a"), sqlNull())).isEqualTo("NULL");
    assertThat(
            string(ScalarFuncSig.ConcatWS, text(", "), sqlNull(), text(""), text("b"), sqlNull()))
        .isEqualTo(", b");
    assertThat(string(ScalarFuncSig.ConcatWS, sqlNull(), text("a"))).isEqualTo("NULL");
  }

  @Test
  void aResultAboveMaxAllowedPacketIsAWarningInSelectAndAnErrorInInsert() {
    var tooLong = integer((64 << 20) + 1);

    assertThat(string(ScalarFuncSig.Space, tooLong)).isEqualTo("NULL");
    assertThat(calls.warningCodes()).containsExactly(1301);
    assertThatThrownBy(() -> Calls.strict().call(ScalarFuncSig.Space, TEXT, tooLong))
        .hasMessage("Result of space() was larger than max_allowed_packet (67108864) - truncated");
  }

  @Test
  void concatRespectsMaxAllowedPacket() {
    var settings = new EvalContext.Settings(ZoneOffset.UTC, 0, 4, 3);
    long flags = EvalContext.Flag.TRUNCATE_AS_WARNING.mask();
    var small = new Calls(new EvalContext(flags, settings, TestContexts.resources()));

    assertThat(small.call(ScalarFuncSig.Concat, TEXT, text("ab"), text("c"))).isEqualTo("abc");
    assertThat(small.call(ScalarFuncSig.Concat, TEXT, text("ab"), text("cd"))).isEqualTo("NULL");
    assertThat(small.call(ScalarFuncSig.ConcatWS, TEXT, text("--"), text("a"), text("b")))
        .isEqualTo("NULL");
    assertThat(small.warningCodes()).containsExactly(1301, 1301);
  }

  @Test
  void aHugeReplacementIsRefusedBeforeItIsBuilt() {
    var many = text("a".repeat(100_000));

    assertThatThrownBy(() -> string(ScalarFuncSig.Replace, many, text("a"), many))
        .isInstanceOf(RequestException.class)
        .hasMessage("the result of REPLACE is longer than 1 GiB");
  }

  @Test
  void stringsAreRewritten() {
    assertThat(string(ScalarFuncSig.Replace, text("aaaAé"), text("aa"), text("中")))
        .isEqualTo("中aAé");
    assertThat(string(ScalarFuncSig.Replace, text("ab"), text(""), text("x"))).isEqualTo("ab");
    assertThat(string(ScalarFuncSig.ReverseUTF8, text("aé😀"))).isEqualTo("😀éa");
    assertThat(string(ScalarFuncSig.Reverse, text("abc"))).isEqualTo("cba");
    assertThat(string(ScalarFuncSig.LTrim, text("  \ta "))).isEqualTo("\ta ");
    assertThat(string(ScalarFuncSig.RTrim, text(" a\t  "))).isEqualTo(" a\t");
    assertThat(string(ScalarFuncSig.HexStrArg, text("\né"))).isEqualTo("0AC3A9");
    assertThat(string(ScalarFuncSig.HexIntArg, integer(-2))).isEqualTo("FFFFFFFFFFFFFFFE");
  }

  @Test
  void comparisonsUseTheCollationOfTheResult() {
    assertThat(calls.call(ScalarFuncSig.Strcmp, INT_GENERAL_CI, text("a"), text("C")))
        .isEqualTo("-1");
    assertThat(number(ScalarFuncSig.Strcmp, text("a"), text("C"))).isEqualTo("1");
    assertThat(
            calls.call(ScalarFuncSig.FieldString, INT_GENERAL_CI, text("a"), sqlNull(), text("A ")))
        .isEqualTo("2");
    assertThat(
            calls.call(
                ScalarFuncSig.LikeSig, INT_GENERAL_CI, text("A_"), text("a|_"), integer('|')))
        .isEqualTo("1");
  }

  @Test
  void fieldIsZeroAndEltIsNullWithoutAMatch() {
    assertThat(number(ScalarFuncSig.FieldInt, sqlNull(), sqlNull())).isEqualTo("0");
    assertThat(number(ScalarFuncSig.FieldReal, real(0), real(1), real(-0.0))).isEqualTo("2");
    assertThat(string(ScalarFuncSig.Elt, integer(2), text("a"), text("b"))).isEqualTo("b");
    assertThat(string(ScalarFuncSig.Elt, integer(2), text("a"))).isEqualTo("NULL");
    assertThat(string(ScalarFuncSig.Elt, integer(0), text("a"))).isEqualTo("NULL");
  }

  @Test
  void eltEvaluatesOnlyTheChosenArgument() {
    var failing = calls.compile(ScalarFuncSig.FromBinary, TEXT, hex(BINARY, "ff"));

    assertThat(string(ScalarFuncSig.Elt, integer(1), text("a"), failing)).isEqualTo("a");
    assertThat(string(ScalarFuncSig.Elt, sqlNull(), failing)).isEqualTo("NULL");
  }

  @Test
  void hashesAreHexadecimal() {
    assertThat(number(ScalarFuncSig.CRC32, text("123456789"))).isEqualTo("3421780262");
    assertThat(string(ScalarFuncSig.MD5, text("abc")))
        .isEqualTo("900150983cd24fb0d6963f7d28e17f72");
    assertThat(string(ScalarFuncSig.SHA1, text("abc"))).startsWith("a9993e36").hasSize(40);
    assertThat(string(ScalarFuncSig.SHA2, text("abc"), integer(0)))
        .startsWith("ba7816bf")
        .hasSize(64);
    assertThat(string(ScalarFuncSig.SHA2, text("abc"), integer(224))).startsWith("23097d22");
    assertThat(string(ScalarFuncSig.SHA2, text("abc"), integer(1))).isEqualTo("NULL");
  }

  @Test
  void uncompressedLengthWarnsAboutDataWithoutABody() {
    assertThat(number(ScalarFuncSig.UncompressedLength, hex(BINARY, "0100008000")))
        .isEqualTo("2147483649");
    assertThat(number(ScalarFuncSig.UncompressedLength, text(""))).isEqualTo("0");
    assertThat(number(ScalarFuncSig.UncompressedLength, text("abcd"))).isEqualTo("0");
    assertThat(calls.warningCodes()).containsExactly(1259);
  }

  @Test
  void convReadsThePrefixThatIsANumber() {
    assertThat(conv(" +fFg", 16, 2)).isEqualTo("11111111");
    assertThat(conv("-", 10, 10)).isEqualTo("0");
    assertThat(conv("-1", 10, 16)).isEqualTo("FFFFFFFFFFFFFFFF");
    assertThat(conv("-35", 10, -36)).isEqualTo("-Z");
    assertThat(conv("FFFFFFFFFFFFFFFF", -16, 10)).isEqualTo("9223372036854775807");
    assertThat(conv("1", 37, 10)).isEqualTo("NULL");
    assertThatThrownBy(() -> conv("18446744073709551616", 10, 10))
        .hasMessage("BIGINT UNSIGNED value is out of range in '18446744073709551616'");
  }

  @Test
  void aBinaryStringMustBeValidInItsNewCharacterSet() {
    assertThat(string(ScalarFuncSig.FromBinary, hex(BINARY, "c3a9"))).isEqualTo("é");
    assertThatThrownBy(() -> string(ScalarFuncSig.FromBinary, hex(BINARY, "61ff0a62636465")))
        .hasMessage("Cannot convert string 'a\\xFF\\x0Abcd...' from binary to utf8mb4");
  }

  @Test
  void aFailedConversionNamesItsCharacterSetWhateverTheConnectionsCollation() {
    for (var name : new String[] {"utf8", "utf8mb4"}) {
      for (int collation : new int[] {-33, -45, -46, -83, -255}) {
        var sent = FieldType.newBuilder().setTp(253).setCharset(name).setCollate(collation);
        var type = SqlType.of(sent.build());
        assertThatThrownBy(() -> calls.call(ScalarFuncSig.FromBinary, type, hex(BINARY, "80")))
            .hasMessageEndingWith("from binary to " + name);
      }
    }
  }

  @Test
  void aNewUuidHasVersionOneAndTheCurrentTime() {
    long before = calls.context().now().getEpochSecond();
    var uuid = string(ScalarFuncSig.UUID);

    assertThat(string(ScalarFuncSig.UUID)).isNotEqualTo(uuid);
    assertThat(UUID.fromString(uuid).variant()).isEqualTo(2);
    assertThat(number(ScalarFuncSig.UUIDVersion, text(uuid))).isEqualTo("1");
    assertThat(new BigDecimal(timestamp(uuid)).longValue())
        .isBetween(before, calls.context().now().getEpochSecond());
  }

  private String timestamp(String uuid) {
    return calls.call(ScalarFuncSig.UUIDTimestamp, DECIMAL, text(uuid));
  }

  @Test
  void theTimeOfAUuidDependsOnItsVersion() {
    // The examples of RFC 9562, which all have the same time.
    assertThat(timestamp("C232AB00-9414-11EC-B3C8-9F6BDECED846")).isEqualTo("1645557742.000000");
    assertThat(timestamp("{1EC9414C-232A-6B00-B3C8-9F6BDECED846}")).isEqualTo("1645557742.000000");
    assertThat(timestamp("017F22E279B07CC398C4DC0C0C07398F")).isEqualTo("1645557742.000000");
    assertThat(timestamp("urn:uuid:919108f7-52d1-4320-9bac-f847db4148a8")).isEqualTo("NULL");
    assertThatThrownBy(() -> timestamp("x"))
        .hasMessage("Incorrect string value: 'x' for function uuid_timestamp");
  }
}
