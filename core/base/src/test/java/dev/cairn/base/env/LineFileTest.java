package dev.cairn.base.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LineFileTest {
  @TempDir private Path dir;

  @Test
  void aByteOrderMarkAndSpacesFromAnEditorAreIgnored() throws IOException {
    Files.writeString(dir.resolve("NOTES"), "\uFEFFcluster=7\r\n kind = store \r\n");
    assertThat(new LineFile(SystemEnv.create().disk(), dir, "NOTES").read())
        .containsExactly(Map.entry("cluster", "7"), Map.entry("kind", "store"));
  }

  @Test
  void readReturnsTheLastWrite() throws IOException {
    var file = new LineFile(SystemEnv.create().disk(), dir, "NOTES");
    assertThat(file.exists()).isFalse();
    assertThat(file.read()).isEmpty();

    file.write(Map.of("b", "2", "a", "x=y"));
    file.amend(Map.of("b", "3"));

    assertThat(file.read()).containsExactly(Map.entry("a", "x=y"), Map.entry("b", "3"));
    assertThat(dir.resolve("NOTES")).hasContent("a=x=y\nb=3\n");
    assertThat(dir.toFile().list()).containsExactly("NOTES");
  }
}
