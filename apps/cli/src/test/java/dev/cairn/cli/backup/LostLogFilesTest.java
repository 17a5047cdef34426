package dev.cairn.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cli.terminal.Exit;
import dev.cairn.engine.replicated.RawFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Restores from copies of a log that a store has written, each with a lost or damaged file.
@Tag("full")
@Timeout(180)
final class LostLogFilesTest {
  private static final AtomicInteger RESTORES = new AtomicInteger();

  @TempDir private static Path shared;
  private static RestoreFixture target;
  private static long beforeDestruction;

  @TempDir private Path log;
  private String prefix;

  @BeforeAll
  static void backUp() {
    try (var source = new RestoreFixture(shared.resolve("source"), RawFormat.V2)) {
      source.rawPut("r\0\0\0a", "destroyed", 0);
      source.run(
          Exit.OK,
          "log",
          "start",
          "--storage",
          shared.resolve("log").toString(),
          "--flush-interval",
          "1h");
      source.run(Exit.OK, "backup", "full", "--storage", shared.resolve("full").toString());
      beforeDestruction = source.timestamp();
      source.run(Exit.OK, "log", "flush");
      assertThat(source.destroyRange("r\0\0\0a", "r\0\0\0b")).isEmpty();
      source.run(Exit.OK, "ctl", "keyspace", "create", "late");
      source.rawPut("r\0\0\0b", "last", 0);
      source.run(Exit.OK, "log", "flush");
      source.run(Exit.OK, "log", "stop");
    }
    target = new RestoreFixture(shared.resolve("target"), RawFormat.V2);
  }

  @AfterAll
  static void stop() {
    target.close();
  }

  @BeforeEach
  void copyLog() throws IOException {
    var original = shared.resolve("log");
    for (var file : filesIn(original)) {
      var copy = log.resolve(original.relativize(file));
      Files.createDirectories(copy.getParent());
      Files.copy(file, copy);
    }
  }

  private static List<Path> filesIn(Path directory) throws IOException {
    try (var files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  /// Deletes the newest file of a directory, and returns its name in the log.
  private String loseLast(String directory) throws IOException {
    var file = filesIn(log.resolve(directory)).getLast();
    Files.delete(file);
    return log.relativize(file).toString();
  }

  /// Changes one byte in the newest file of a directory, and returns its name in the log.
  private String damageLast(String directory) throws IOException {
    var file = filesIn(log.resolve(directory)).getLast();
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);
    return log.relativize(file).toString();
  }

  private String restore(int code, String to, String... options) {
    prefix = RESTORES.incrementAndGet() + "/";
    var full = shared.resolve("full").toString();
    var line =
        Stream.of(
            "restore",
            "point",
            "--full=" + full,
            "--log=" + log,
            "--to=" + to,
            "--prefix=" + prefix);
    return target.run(code, Stream.concat(line, Stream.of(options)).toArray(String[]::new));
  }

  private String restored(String key) {
    return target.rawGet("r\0\0\0" + prefix + key);
  }

  private String status(int code) {
    return target.run(code, "log", "status", "--storage", log.toString());
  }

  @Test
  void anIntactLogCausesNoWarning() {
    assertThat(restore(Exit.OK, "latest") + status(Exit.OK)).doesNotContain("warning");
    assertThat(restored("a") + restored("b")).isEqualTo("last");
  }

  @Test
  void withoutTheLastManifestOnlyAnExplicitEarlierTimeIsRestored() throws IOException {
    var lost = loseLast("log/meta");

    assertThat(restore(Exit.FAILED, "latest")).contains(lost, "complete only up to");
    assertThat(status(Exit.FAILED)).contains(lost, "complete only up to");
    restore(Exit.OK, Long.toString(beforeDestruction));
    assertThat(restored("a") + restored("b")).isEqualTo("destroyed");
  }

  @Test
  void aDestroyedRangeStaysDestroyedWithoutItsFile() throws IOException {
    loseLast("log/destroyed");

    restore(Exit.OK, "latest");
    assertThat(restored("a") + restored("b")).isEqualTo("last");
  }

  @Test
  void lostDefinitionsAreReported() throws IOException {
    var lost = loseLast("log/definitions");

    assertThat(restore(Exit.FAILED, "latest")).contains(lost, "--allow-incomplete");
    assertThat(restore(Exit.OK, "latest", "--allow-incomplete"))
        .contains("are complete only up to", lost);
    assertThat(restore(Exit.OK, Long.toString(beforeDestruction))).contains("verified 1 keys");
    assertThat(status(Exit.FAILED)).contains(lost);
  }

  @Test
  void withoutItsInventoryALogIsNotKnownToHaveItsLastFlush() throws IOException {
    loseLast("log/inventory");

    assertThat(status(Exit.FAILED)).contains("log/inventory");
    assertThat(restore(Exit.FAILED, "latest")).contains("--allow-incomplete");
  }

  @Test
  void aLogWithADamagedHistoryMayBeThatOfAClone() throws IOException {
    var damaged = damageLast("log/history.meta");

    assertThat(status(Exit.FAILED)).contains(damaged);
    assertThat(restore(Exit.FAILED, "latest")).contains("different copies");
  }

  @Test
  void aLostDataFileFailsTheStatus() throws IOException {
    var lost = loseLast("log/data");

    assertThat(status(Exit.FAILED)).contains(lost);
  }

  @ParameterizedTest
  @CsvSource({"log/data,1", "log/meta,1", "log/definitions,1", "log/inventory,1"})
  void aDamagedFileFailsTheStatusAndOnlyTheTimesThatNeedIt(String directory, int codeOfLatest)
      throws IOException {
    var damaged = damageLast(directory);

    assertThat(status(Exit.FAILED)).contains(damaged);
    assertThat(restore(codeOfLatest, "latest")).contains(directory);
    restore(Exit.OK, Long.toString(beforeDestruction));
    assertThat(restored("a") + restored("b")).isEqualTo("destroyed");
  }
}
