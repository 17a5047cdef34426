package dev.cairn.net.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.ManualLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuditLogTest {
  private static final Caller ADMIN = new Caller("ops", null);

  private final Env env = SystemEnv.create();
  private final ManualLoop loop = new ManualLoop();
  @TempDir private Path dir;
  private AuditLog audit;

  @BeforeEach
  void open() {
    var file = new AuditFile(env.disk(), dir.resolve("audit"), AuditFile.ROTATE_AT_BYTES);
    audit = new AuditLog(loop, env.clock(), file);
  }

  private List<String> linesAfterPeriod() throws IOException {
    loop.runReady();
    audit.endPeriod();
    return Files.readAllLines(dir.resolve("audit"));
  }

  @Test
  void onlyTheLoopWritesAndAHostileRouteStaysOnOneShortLine() throws IOException {
    audit.denial(ADMIN, "GET /\"\n" + "x".repeat(5_000));
    assertThat(dir).isEmptyDirectory();
    assertThat(linesAfterPeriod())
        .singleElement()
        .asString()
        .contains("GET /\\\"\\nx")
        .hasSizeLessThan(400);
  }

  @Test
  void aFloodOfDenialsHidesNeitherOtherNamesNorActions() throws IOException {
    for (int i = 0; i < AuditLog.DENIALS_PER_NAME_MAX + 50_000; i++) {
      audit.denial(new Caller("noisy", null), "route");
    }
    audit.denial(new Caller("quiet", null), "route");
    audit.action(ADMIN, "route", "OK");
    assertThat(linesAfterPeriod())
        .hasSize(AuditLog.DENIALS_PER_NAME_MAX + 3)
        .anyMatch(line -> line.contains("quiet"))
        .anyMatch(line -> line.contains("ops"))
        .anyMatch(line -> line.endsWith("\"result\":\"omitted\",\"denials\":50000,\"actions\":0}"));

    audit.denial(new Caller("noisy", null), "next period");
    assertThat(linesAfterPeriod().getLast()).contains("next period");
  }

  @Test
  void denialsOfManyNamesAreLimitedInTotal() throws IOException {
    for (int i = 0; i < 1_000; i++) {
      audit.denial(new Caller("name-" + i, null), "route");
    }
    assertThat(linesAfterPeriod()).hasSize(AuditLog.DENIALS_PER_PERIOD_MAX + 1);
  }

  @Test
  void actionsBeyondTheQueueAreCounted() throws IOException {
    for (int i = 0; i < AuditLog.QUEUED_MAX + 7; i++) {
      audit.action(ADMIN, "route", "OK");
    }
    assertThat(linesAfterPeriod().getLast()).endsWith("\"actions\":7}");
  }

  @Test
  void rotationKeepsTheNewestFiles() throws IOException {
    var file = new AuditFile(env.disk(), dir.resolve("audit"), 1);
    for (int i = 0; i <= 11; i++) {
      file.append(Integer.toString(i));
    }
    assertThat(dir.resolve("audit")).hasContent("11");
    assertThat(dir.resolve("audit.9")).hasContent("2");
    assertThat(dir.resolve("audit.10")).doesNotExist();
  }
}
