package dev.cairn.coprocessor.collation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class Utf8Test {
  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }

  @Test
  void everyCharacterIsDecodedAndEncodedAsByTheJdk() {
    var all =
        IntStream.rangeClosed(0, Character.MAX_CODE_POINT).filter(c -> c >> 11 != 0x1B).toArray();
    var bytes = new String(all, 0, all.length).getBytes(UTF_8);

    assertThat(Utf8.isValid(bytes)).isTrue();
    assertThat(Utf8.count(bytes)).isEqualTo(all.length);
    assertThat(Arrays.mismatch(Utf8.map(bytes, c -> c), bytes)).isEqualTo(-1);
  }

  @Test
  void eachByteOfAnInvalidSequenceIsOneCharacter() {
    for (var digits :
        List.of("e4b8", "c080", "e08080", "eda080", "f0808080", "f4908080", "ff", "80")) {
      var bytes = hex(digits);
      assertThat(Utf8.count(bytes)).as(digits).isEqualTo(bytes.length);
      assertThat(Utf8.validLength(bytes)).as(digits).isZero();
      assertThat(Utf8.repair(bytes)).as(digits).isEqualTo(hex("efbfbd".repeat(bytes.length)));
    }
  }

  @Test
  void skippingStopsAtTheEnd() {
    var text = "aé中😀".getBytes(UTF_8);

    assertThat(Utf8.skip(text, 1, 2)).isEqualTo(6);
    assertThat(Utf8.skip(text, 0, Long.MAX_VALUE)).isEqualTo(10);
  }
}
