package dev.cairn.coprocessor.decimal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.coprocessor.context.RequestException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DecimalCodecTest {
  @ParameterizedTest
  @CsvSource({
    "258.01, 5, 2, 0502810201",
    "-258.01, 5, 2, 05027efdfe",
    "1000000002.5, 11, 1, 0b01810000000205",
    "0, 0, -1, 010080"
  })
  void theStoredFormHasGroupsOfNineDigits(String value, int precision, int scale, String hex) {
    var bytes = DecimalCodec.encode(TestDecimals.parse(value), precision, scale);
    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(hex);
    assertThat(DecimalCodec.decode(bytes, 0)).hasToString(value);
  }

  @Test
  void storedValuesDecodeAndSortAsBytes() {
    var random = new Random(2);
    for (int i = 0; i < 10_000; i++) {
      var a = DecimalTest.randomNumber(random);
      var b = DecimalTest.randomNumber(random);
      int scale = 14 + random.nextInt(17);
      int precision = scale + 25 + random.nextInt(11);
      var left = DecimalCodec.encode(Decimal.of(a), precision, scale);
      var right = DecimalCodec.encode(Decimal.of(b), precision, scale);
      assertThat(DecimalCodec.decode(left, 0).value()).isEqualTo(a.setScale(scale));
      assertThat(Integer.signum(Arrays.compareUnsigned(left, right))).isEqualTo(a.compareTo(b));
      assertThat(DecimalCodec.decode(DecimalCodec.encode(Decimal.of(a), 0, -1), 0).value())
          .isEqualTo(a);
      assertThat(DecimalCodec.hashKey(DecimalCodec.decode(left, 0)))
          .isEqualTo(DecimalCodec.hashKey(Decimal.of(a)))
          .isNotEqualTo(DecimalCodec.hashKey(Decimal.of(a.add(a.ulp()))));
    }
  }

  @ParameterizedTest
  @CsvSource({"0502", "05028102", "020580808080", "0100ff", "0900ffffffff", "000080"})
  void aDamagedValueIsRefused(String hex) {
    assertThatThrownBy(() -> DecimalCodec.decode(HexFormat.of().parseHex(hex), 0))
        .isInstanceOf(RequestException.class);
  }

  @Test
  void digitsBeyondTheGreatestScaleAreRounded() {
    var bytes = DecimalCodec.encode(TestDecimals.parse("-9." + "9".repeat(31)), 0, -1);
    assertThat(DecimalCodec.decode(bytes, 0)).hasToString("-10." + "0".repeat(30));
  }

  @Test
  void digitsThatAreRoundedAwayDoNotCountInThePrecision() {
    var bytes =
        DecimalCodec.encode(TestDecimals.parse("1".repeat(33) + "." + "6".repeat(45)), 0, -1);
    assertThat(bytes).startsWith(63, 30);
    assertThat(DecimalCodec.decode(bytes, 0))
        .hasToString("1".repeat(33) + "." + "6".repeat(29) + "7");
  }

  @Test
  void aChunkAlignsWordsAtThePoint() {
    var out = ByteBuffer.allocate(DecimalCodec.CHUNK_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    DecimalCodec.writeChunk(TestDecimals.parse("-3000000004.05"), out);
    assertThat(out.array()).startsWith(10, 2, 2, 1);
    assertThat(List.of(out.getInt(4), out.getInt(8), out.getInt(12), out.getInt(16)))
        .containsExactly(3, 4, 50_000_000, 0);
    assertThat(out.hasRemaining()).isFalse();
  }
}
