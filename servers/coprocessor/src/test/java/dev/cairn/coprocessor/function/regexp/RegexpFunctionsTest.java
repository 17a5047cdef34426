package dev.cairn.coprocessor.function.regexp;

import static dev.cairn.coprocessor.function.Calls.INT;
import static dev.cairn.coprocessor.function.Calls.TEXT;
import static dev.cairn.coprocessor.function.Calls.bytes;
import static dev.cairn.coprocessor.function.Calls.integer;
import static dev.cairn.coprocessor.function.Calls.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.coprocessor.function.Calls;
import dev.cairn.coprocessor.type.SqlType;
import kvproto.tipb.ScalarFuncSig;
import org.junit.jupiter.api.Test;

class RegexpFunctionsTest {
  private static final SqlType INT_BIN = INT.withCollation(-46);

  private final Calls calls = new Calls();

  private boolean like(String text, String pattern, String matchType) {
    return calls
        .call(ScalarFuncSig.RegexpLikeSig, INT_BIN, text(text), text(pattern), text(matchType))
        .equals("1");
  }

  private boolean like(String text, String pattern) {
    return like(text, pattern, "");
  }

  private String replace(
      String text, String pattern, String replacement, long position, long occurrence) {
    return calls.call(
        ScalarFuncSig.RegexpReplaceSig,
        TEXT,
        text(text),
        text(pattern),
        text(replacement),
        integer(position),
        integer(occurrence));
  }

  private void assertRefused(String pattern, String reason) {
    assertThatThrownBy(() -> like("a", pattern)).as(pattern).hasMessageContaining(reason);
  }

  @Test
  void theCollationAndTheMatchTypeSetTheFlags() {
    var unicodeCi = INT.withCollation(-224);

    assertThat(calls.call(ScalarFuncSig.RegexpUTF8Sig, unicodeCi, text("É"), text("é")))
        .isEqualTo("1");
    assertThat(like("A", "a", "ci")).isTrue();
    assertThat(like("A", "a", "ic")).isFalse();
    assertThat(like("a\nb", "^b")).isFalse();
    assertThat(like("a\nb", "^b", "m")).isTrue();
    assertThat(like("a\nb", "a.b", "s")).isTrue();
    assertThatThrownBy(() -> like("a", "a", "x"))
        .hasMessage("Got error 'Invalid match type' from regexp");
  }

  @Test
  void aFlagInThePatternEndsWithItsGroup() {
    assertThat(like("aBc", "^a((?i)b)c$")).isTrue();
    assertThat(like("aBC", "^a((?i)b)c$")).isFalse();
    assertThat(like("AB", "a(?-i:b)", "i")).isFalse();
  }

  @Test
  void caseFoldingCoversEveryCaseOfALetter() {
    assertThat(like("\u212A", "k", "i")).isTrue();
    assertThat(like("в", "[\\x{1C00}-\\x{1CFF}]", "i")).isTrue();
    assertThat(like("A", "[^a]", "i")).isFalse();
    assertThat(like("ı", "i", "i")).isFalse();
    assertThat(like("\u0345", "\\p{Ll}", "i")).isTrue();
    assertThat(like("\u0345", "\\p{LC}", "i")).isFalse();
  }

  @Test
  void alternativesThatStartAlikeKeepTheirCase() {
    assertThat(like("a", "^(?:A.|[aA])$")).isTrue();
    assertThat(like("a\n", "^(?:[aA].|A\\n)$")).isFalse();
  }

  @Test
  void classesAndEscapesAreThoseOfRe2() {
    assertThat(like("]-\n", "^[]][a-]\\012$")).isTrue();
    assertThat(like("é", "\\w|[[:alpha:]]")).isFalse();
    assertThat(like("😀中é", "^\\p{So}\\p{Han}\\P{^Lowercase_Letter}$")).isTrue();
    assertThat(like("a.{,2}", "^\\x61\\Q.\\E{,2}$")).isTrue();
    assertThat(like("a", "[^\\d\\D]")).isFalse();
  }

  @Test
  void anInvalidPatternIsAnErrorThatShowsTheWrongPart() {
    assertRefused("", "Empty pattern is invalid");
    assertRefused("(a", "missing closing ): `(a`");
    assertRefused("a)", "unexpected ): `a)`");
    assertRefused("a[b", "missing closing ]: `[b`");
    assertRefused("[z-a]", "invalid character class range: `z-a`");
    assertRefused("(a)\\1", "invalid escape sequence: `\\1`");
    assertRefused("(?=a)", "invalid or unsupported Perl syntax: `(?=`");
    assertRefused("a**", "invalid nested repetition operator: `**`");
    assertRefused("|*", "missing argument to repetition operator");
  }

  @Test
  void aPatternThatExpandsTooMuchIsRefused() {
    assertRefused("((a{100}){100}){100}", "invalid repeat count: `{100}`");
    assertRefused("a{1000}".repeat(100), "expands to more than 65536 elements");
    assertRefused("(".repeat(5000), "nests more than 200 groups");
    assertRefused("\\pL".repeat(1000), "character classes are too large");
  }

  @Test
  void nestedRepetitionsDoNotMakeAMatchExponential() {
    assertThat(like("a".repeat(10_000), "^(a+)+b")).isFalse();
  }

  @Test
  void positionsCountCharacters() {
    var text = text("😀ab中abb");

    assertThat(
            calls.call(
                ScalarFuncSig.RegexpSubstrSig, TEXT, text, text("ab+"), integer(1), integer(2)))
        .isEqualTo("abb");
    assertThat(calls.call(ScalarFuncSig.RegexpSubstrSig, TEXT, text, text("c"))).isEqualTo("NULL");
    assertThat(calls.call(ScalarFuncSig.RegexpInStrSig, INT_BIN, text, text("ab"), integer(3)))
        .isEqualTo("5");
    assertThat(
            calls.call(
                ScalarFuncSig.RegexpInStrSig,
                INT_BIN,
                text,
                text("ab"),
                integer(1),
                integer(1),
                integer(1)))
        .isEqualTo("4");
    assertThatThrownBy(() -> replace("é", "a", "", 2, 0))
        .hasMessageContaining("Index out of bounds");
  }

  @Test
  void onlyRegexpInstrRefusesAnEmptyText() {
    assertThat(replace("", "^", "a", 1, 0)).isEqualTo("a");
    assertThatThrownBy(() -> calls.call(ScalarFuncSig.RegexpInStrSig, INT_BIN, text(""), text("a")))
        .hasMessageContaining("Index out of bounds");
  }

  @Test
  void aConstantPatternIsCheckedEvenIfTheTextIsNull() {
    var computedNull = calls.compile(ScalarFuncSig.LTrim, TEXT, Calls.sqlNull());

    assertThatThrownBy(
            () -> calls.call(ScalarFuncSig.RegexpLikeSig, INT_BIN, computedNull, text("(")))
        .hasMessageContaining("missing closing )");
    assertThat(calls.call(ScalarFuncSig.RegexpLikeSig, INT_BIN, computedNull, text("a")))
        .isEqualTo("NULL");
    assertThat(calls.call(ScalarFuncSig.RegexpLikeSig, INT_BIN, Calls.sqlNull(), text("(")))
        .isEqualTo("NULL");
  }

  @Test
  void aPositionSkipsAsManyBytesAsAnInvalidLeadingByteAnnounces() {
    var latin1 = bytes(TEXT.withCollation(-47), new byte[] {(byte) 0xE9, 'a', 'b', 'c'});

    assertThat(calls.call(ScalarFuncSig.RegexpSubstrSig, TEXT, latin1, text("."), integer(2)))
        .isEqualTo("c");
  }

  @Test
  void replacementsReferToGroups() {
    assertThat(replace("é1 é2", "(é)(\\d)", "\\2\\1\\\\\\x\\", 1, 0)).isEqualTo("1é\\x 2é\\x");
    assertThat(replace("aaaa", "a", "b", 2, 2)).isEqualTo("aaba");
    assertThat(replace("aa", "^a", "b", 2, 0)).isEqualTo("ab");
    assertThatThrownBy(() -> replace("a", "a", "\\1", 1, 0))
        .hasMessageContaining("Substitution number is out of range");
  }

  @Test
  void anEmptyMatchDirectlyAfterAMatchIsSkipped() {
    assertThat(replace("baa😀", "a*", "-", 1, 0)).isEqualTo("-b-😀-");
  }

  @Test
  void invalidBytesMatchADotAndAreKept() {
    var latin1 = bytes(TEXT.withCollation(-47), new byte[] {'a', (byte) 0xE9, 'b', 'c'});
    var match = calls.compile(ScalarFuncSig.RegexpSubstrSig, TEXT, latin1, text(".b"));

    assertThat(Calls.evaluate(match).getBytes(0)).containsExactly(0xE9, 'b');
  }
}
