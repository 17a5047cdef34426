package dev.cairn.client.routing;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PrefixRangeTest {
  @ParameterizedTest
  @CsvSource({"61, 62", "61ff, 62", "6162, 6163", "ff, ''", "'', ''", "00ffff, 01"})
  void theEndIsTheFirstKeyAfterThePrefix(String prefix, String end) {
    var hex = HexFormat.of();
    assertThat(PrefixRange.end(ByteString.copyFrom(hex.parseHex(prefix))))
        .isEqualTo(ByteString.copyFrom(hex.parseHex(end)));
  }
}
