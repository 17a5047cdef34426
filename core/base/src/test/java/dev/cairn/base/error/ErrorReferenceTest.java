package dev.cairn.base.error;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class ErrorReferenceTest {
  @Test
  void everyErrorCodeHasARowInTheErrorReference() throws IOException {
    var lines = Files.readAllLines(Path.of("../../docs/reference/errors.md"));

    assertThat(ErrorCode.values())
        .filteredOn(code -> lines.stream().noneMatch(line -> line.startsWith("| `" + code + "` |")))
        .as("codes missing from docs/reference/errors.md")
        .isEmpty();
  }
}
