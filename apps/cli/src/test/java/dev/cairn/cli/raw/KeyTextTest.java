package dev.cairn.cli.raw;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.cli.terminal.Console;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class KeyTextTest {
  @ParameterizedTest
  @CsvSource({
    "abc, 616263",
    "a\\x00\\xFFb, 6100ff62",
    "a\\\\b, 615c62",
    "\\xe2\\x82\\xac, e282ac",
    "€, e282ac"
  })
  void textIsBytes(String text, String hex) {
    var bytes = ByteString.copyFrom(HexFormat.of().parseHex(hex));
    assertThat(new KeyText(false).parse(text, "KEY")).isEqualTo(bytes);
    assertThat(new KeyText(true).parse(hex, "KEY")).isEqualTo(bytes);
    assertThat(new KeyText(true).format(bytes)).isEqualTo(hex);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4})
  void aLargeValueIsPrintedAsIfItWereFormattedWhole(int shift) {
    var value = "a".repeat(shift) + "😀€é".repeat(KeyText.SLICE_BYTES / 2);
    var out = new StringWriter();
    var writer = new PrintWriter(out);
    new KeyText(false).say("k\t", value.getBytes(UTF_8), new Console(writer, writer));
    assertThat(out).hasToString("k\t" + value + System.lineSeparator());
  }

  @Test
  void formattedBytesParseBack() {
    var all = new byte[256];
    for (int i = 0; i < all.length; i++) {
      all[i] = (byte) i;
    }
    var text = new KeyText(false);
    var bytes = ByteString.copyFrom(all);
    assertThat(text.parse(text.format(bytes), "KEY")).isEqualTo(bytes);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"é\\xC3", "\\xE2\\x82€", "\\xC0\\x80", "\\xED\\xA0\\x80", "a\\xC2\\xA0😀"})
  void onlyValidAndVisibleCharactersAreLeftUnescaped(String escaped) {
    var text = new KeyText(false);
    assertThat(text.format(text.parse(escaped, "KEY"))).isEqualTo(escaped);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\\", "\\x1", "\\n", "a\\xZZ"})
  void anInvalidEscapeIsRejectedWithTheArgumentName(String text) {
    assertThatThrownBy(() -> new KeyText(false).parse(text, "KEY"))
        .isInstanceOf(CairnException.class)
        .hasMessageContaining("KEY");
  }
}
