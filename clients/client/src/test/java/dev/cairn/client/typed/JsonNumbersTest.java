package dev.cairn.client.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonNumbersTest {
  private static final Codec<Untyped> UNTYPED = Codecs.json(Untyped.class);
  private static final Codec<Typed> TYPED = Codecs.json(Typed.class);

  record Untyped(Object object, Number number, List<?> list, Map<String, Object> map) {
    static Untyped of(Number value) {
      return new Untyped(
          value, value, List.of(value), Map.of("nested", Map.of("list", List.of(value, "7"))));
    }
  }

  record Typed(long wide, Integer boxed, short narrow, byte tiny, Map<Long, Long> byId) {}

  static Stream<Number> numbers() {
    return Stream.of(
        1L,
        9007199254740993L,
        Long.MIN_VALUE,
        Long.MAX_VALUE,
        BigInteger.ONE.shiftLeft(63),
        new BigInteger("-123456789012345678901234567890"),
        BigInteger.ONE.shiftLeft(256),
        1.0,
        -0.0,
        0.1,
        Double.MAX_VALUE,
        Double.MIN_VALUE,
        new BigDecimal("1.10"),
        new BigDecimal("0.12345678901234567890123"),
        new BigDecimal("1E+400"),
        new BigDecimal("1E-400"));
  }

  @ParameterizedTest
  @MethodSource("numbers")
  void anUntypedNumberIsReadAsItWasWritten(Number value) {
    assertThat(UNTYPED.decode(UNTYPED.encode(Untyped.of(value)))).isEqualTo(Untyped.of(value));
  }

  @Test
  void otherTypesOfNumbersKeepTheirText() {
    for (var value :
        List.<Number>of(1, (short) 2, (byte) 3, 0.1f, BigDecimal.TEN, new BigDecimal("0.5"))) {
      var stored = UNTYPED.encode(Untyped.of(value));
      assertThat(UNTYPED.encode(UNTYPED.decode(stored))).isEqualTo(stored);
    }
  }

  /// Release 0.3 wrote each number that it had read as a `Double`.
  @Test
  void numbersThatWereStoredAsDoublesStayDoubles() {
    var stored = "{\"list\":[1.0,9.007199254740992E15]}";
    assertThat(UNTYPED.decode(Codecs.STRING.encode(stored)).list())
        .isEqualTo(List.of(1.0, 9007199254740992.0));
  }

  @Test
  void integerFieldsKeepTheirStoredForm() {
    var value =
        new Typed(Long.MIN_VALUE, null, Short.MIN_VALUE, (byte) -1, Map.of(Long.MAX_VALUE, 2L));
    var stored = TYPED.encode(value);
    assertThat(Codecs.STRING.decode(stored))
        .isEqualTo(
            "{\"wide\":-9223372036854775808,\"boxed\":null,\"narrow\":-32768,\"tiny\":-1,"
                + "\"byId\":{\"9223372036854775807\":2}}");
    assertThat(TYPED.decode(stored)).isEqualTo(value);
    assertThat(TYPED.decode(Codecs.STRING.encode("{\"wide\":9007199254740993.0}")).wide())
        .isEqualTo(9007199254740993L);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"wide\":9223372036854775808}",
        "{\"wide\":9007199254740992.5}",
        "{\"boxed\":1.00000000000000000001}",
        "{\"narrow\":40000}",
        "{\"tiny\":200}"
      })
  void aNumberThatDoesNotFitItsFieldIsRefused(String stored) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> TYPED.decode(Codecs.STRING.encode(stored)))
        .withMessageContaining("does not fit the type");
  }
}
