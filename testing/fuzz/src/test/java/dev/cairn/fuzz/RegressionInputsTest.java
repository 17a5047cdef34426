package dev.cairn.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/// Replays the inputs that once broke a decoder.
final class RegressionInputsTest {
  private static final Map<String, Decoder> DECODERS =
      Stream.of(FuzzTarget.values())
          .flatMap(target -> target.decoders().stream())
          .collect(Collectors.toMap(Decoder::name, decoder -> decoder));

  @ParameterizedTest(name = "{index} {0}: {2}")
  @CsvFileSource(resources = "/regressions.csv", maxCharsPerColumn = 8192)
  void damagedInputGetsANamedError(String decoder, String hex, String message) {
    assertThat(
            DECODERS
                .get(decoder)
                .check(HexFormat.of().parseHex(Objects.requireNonNullElse(hex, ""))))
        .hasMessageContaining(message);
  }
}
