package dev.cairn.base.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MarkerFormatTest {
  private final MarkerFormat format = new MarkerFormat(Path.of("data"), 1);

  @Test
  void onlyLevelOneHasTheVersionThatTheFirstReleaseAccepts() {
    assertThat(format.lines(FormatLevel.LEVEL_1)).isEqualTo(Map.of("version", "1"));
    assertThat(format.lines(FormatLevel.LEVEL_2))
        .isEqualTo(Map.of("version", "2", "format-level", "2"));
    assertThat(format.parse(format.lines(FormatLevel.SUPPORTED))).isEqualTo(FormatLevel.SUPPORTED);
  }

  @ParameterizedTest
  @CsvSource({"1,2", "3,2", "2,0", "2,-1", "2,two", "2,''", "2,99999999999"})
  void contradictoryOrMalformedLinesAreRefused(String version, String level) {
    assertThatThrownBy(() -> format.parse(Map.of("version", version, "format-level", level)))
        .hasMessageContainingAll("data directory data", "format-level=" + level);
  }

  @Test
  void anUnsupportedLevelIsNeverWritten() {
    assertThatThrownBy(() -> format.lines(new FormatLevel(99)))
        .hasMessageContaining("requires format level 99");
  }
}
