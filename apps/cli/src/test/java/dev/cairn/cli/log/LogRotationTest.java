package dev.cairn.cli.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.config.LogFileConfig;
import dev.cairn.base.env.SystemEnv;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

final class LogRotationTest {
  private final Path dir;
  private final Path file;

  LogRotationTest(@TempDir Path dir) {
    this.dir = dir;
    this.file = dir.resolve("log");
  }

  private void rotate(int times, int maxDays, int maxBackups) throws IOException {
    var config = new LogFileConfig(file.toString(), 1, maxDays, maxBackups);
    for (int i = 1; i <= times; i++) {
      Files.writeString(file, "text " + i);
      new NumberedRotation(config, SystemEnv.create().clock()).rollover();
    }
  }

  @Test
  void theNewestBackupsAreKept() throws IOException {
    rotate(4, 0, 2);
    assertThat(dir.resolve("log.1")).hasContent("text 4");
    assertThat(dir.resolve("log.2")).hasContent("text 3");
    assertThat(dir.resolve("log.3")).doesNotExist();
  }

  @Test
  void zeroKeepsAllBackups() throws IOException {
    rotate(25, 0, 0);
    assertThat(dir.resolve("log.25")).hasContent("text 1");
  }

  @Test
  void oldBackupsAreDeleted() throws IOException {
    rotate(2, 7, 0);
    Files.setLastModifiedTime(dir.resolve("log.2"), FileTime.fromMillis(0));
    rotate(1, 7, 0);
    assertThat(dir.resolve("log.2")).hasContent("text 2");
    assertThat(dir.resolve("log.3")).doesNotExist();
  }

  @Test
  void aFileAboveTheSizeIsRotated() throws IOException {
    Files.write(file, new byte[2 << 20]);
    LogSetup.toFile(new LogFileConfig(file.toString(), 1, 0, 1), "info");
    LoggerFactory.getLogger("test").info("after the rotation");
    LogSetup.toStandardError("error");
    assertThat(dir.resolve("log.1")).hasSize(2 << 20);
    assertThat(file).content().contains("after the rotation");
  }

  @Test
  void aFileThatCannotBeOpenedIsReported() {
    assertThatThrownBy(() -> LogSetup.toFile(dir, "info"))
        .hasMessageContaining("cannot be created");
  }

  @Test
  void existingAndNewFilesArePrivate() throws IOException {
    Files.write(file, new byte[2 << 20]);
    for (var old : List.of(file, Files.createFile(dir.resolve("log.1")))) {
      Files.setPosixFilePermissions(old, PosixFilePermissions.fromString("rw-r--r--"));
    }
    LogSetup.toFile(new LogFileConfig(file.toString(), 1, 0, 2), "info");
    LoggerFactory.getLogger("test").info("after the rotation");
    LogSetup.toStandardError("error");
    for (var name : List.of("log", "log.1", "log.2")) {
      assertThat(Files.getPosixFilePermissions(dir.resolve(name)))
          .as(name)
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }
  }
}
