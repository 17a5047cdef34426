package dev.cairn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `./mvnw`, with a curl that copies a local archive.
final class MavenWrapperTest {
  private ScriptSandbox box;

  @BeforeEach
  void install(@TempDir Path dir) throws IOException, InterruptedException {
    box = new ScriptSandbox(dir);
    box.script("mvnw", source());
    box.script("apache-maven-1/bin/mvn", "echo \"maven got $1\"");
    box.succeeds("-c", "tar -czf served.tar.gz apache-maven-1");
    box.script("tools/curl", "until [[ $1 == -o ]]; do shift; done; cp served.tar.gz \"$2\"");
  }

  private static String source() throws IOException {
    return ScriptSandbox.source("mvnw").replaceFirst("(?m)^version=.*", "version=1");
  }

  @Test
  void mavenIsDownloadedOnce() throws IOException, InterruptedException, NoSuchAlgorithmException {
    var digest =
        MessageDigest.getInstance("SHA-512").digest(Files.readAllBytes(box.path("served.tar.gz")));
    box.script(
        "mvnw", source().replaceFirst("sha512=.*", "sha512=" + HexFormat.of().formatHex(digest)));
    assertThat(box.succeeds("mvnw", "a b")).contains("installed Maven").endsWith("maven got a b\n");
    Files.delete(box.path("served.tar.gz"));
    assertThat(box.succeeds("mvnw", "c")).isEqualTo("maven got c\n");
  }

  @Test
  void anArchiveWithAnotherChecksumIsNotInstalled() throws IOException, InterruptedException {
    assertThat(box.fails("mvnw")).startsWith("mvnw: wrong SHA-512 checksum").hasLineCount(1);
    assertThat(box.path(".m2/wrapper/cairn")).isEmptyDirectory();
  }

  @Test
  void aFailedDownloadNamesItsUrl() throws IOException, InterruptedException {
    box.script("tools/curl", "exit 22");
    box.set("MVNW_REPOURL", "file:///mirror/");
    assertThat(box.fails("mvnw")).contains("could not download file:///mirror/org/apache/maven/");
  }

  @Test
  void withoutADownloaderItSaysWhatToInstallInOneLine() throws IOException, InterruptedException {
    Files.delete(box.path("tools/curl"));
    assertThat(box.fails("mvnw")).startsWith("mvnw: needs curl or wget").hasLineCount(1);
  }
}
