package dev.cairn.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SearchableLogTest {
  private static List<String> read(SearchableLog log) throws IOException {
    var lines = new ArrayList<String>();
    log.read(
        0, line -> lines.add(line.getTime() + " " + line.getLevel() + " " + line.getMessage()));
    return lines;
  }

  @Test
  void rotatedFilesComeFirstAndDamagedLinesAreKept(@TempDir Path dir) throws IOException {
    Files.writeString(
        dir.resolve("log.1"),
        "[1970/01/01 01:00:01.000 +01:00] [ERROR] [main] failed\r\n\tat here\n");
    Files.writeString(
        dir.resolve("log"),
        "[1970/01/01 00:00:02.000 +00:00] [INFO] [main] é\n[1970/99/01 00:00:02.000 +00:00] [WARN] x",
        StandardCharsets.ISO_8859_1);

    assertThat(read(new SearchableLog(dir.resolve("log").toString(), _ -> {})))
        .containsExactly(
            "1000 Error [main] failed",
            "1000 Error \tat here",
            "2000 Info [main] \uFFFD",
            "2000 Info [1970/99/01 00:00:02.000 +00:00] [WARN] x");
  }

  @Test
  void withoutAFileTheLatestEntriesAreKept() throws IOException {
    var log = new SearchableLog("", _ -> {});
    for (int i = 0; i < 3000; i++) {
      log.onWritten("x".repeat(1000) + i + "\n");
    }

    assertThat(read(log)).hasSizeBetween(2000, 2100).last().asString().endsWith("x2999");
  }
}
