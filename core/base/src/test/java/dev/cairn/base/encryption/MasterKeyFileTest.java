package dev.cairn.base.encryption;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MasterKeyFileTest {
  private static final String DIGITS = "00ff1e2d".repeat(8);

  @Test
  void aKeyIsReadAsEditorsAndShellsSaveIt() {
    for (var content :
        List.of(
            DIGITS.getBytes(UTF_8),
            (" " + DIGITS.toUpperCase(Locale.ROOT) + "\n\n").getBytes(UTF_8),
            ("\uFEFF" + DIGITS + "\r\n").getBytes(UTF_8),
            ("\uFEFF" + DIGITS + "\r\n").getBytes(StandardCharsets.UTF_16LE))) {
      assertThat(MasterKeyFile.parse(content, "k")).isEqualTo(HexFormat.of().parseHex(DIGITS));
    }
  }

  @Test
  void aMalformedKeyIsRefusedWithoutBeingQuoted() {
    Map.of(
            "",
            "it has 0",
            DIGITS.substring(1),
            "it has 63",
            "0x" + DIGITS,
            "other characters",
            DIGITS + "\n" + DIGITS,
            "other characters",
            DIGITS.repeat(100),
            "larger than")
        .forEach((content, cause) ->
            assertThatThrownBy(() -> MasterKeyFile.parse(content.getBytes(UTF_8), "master.key"))
                .hasMessageContainingAll("master.key", cause)
                .hasMessageNotContaining("ff1e"));
  }
}
