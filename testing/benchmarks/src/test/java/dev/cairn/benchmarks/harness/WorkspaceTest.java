package dev.cairn.benchmarks.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class WorkspaceTest {
  @Test
  void aFailedCommandIsReportedWithOnlyItsOwnOutput() throws IOException {
    try (var workspace = new Workspace()) {
      assertThat(workspace.run(List.of("sh", "-c", "echo first"))).isEqualTo("first\n");
      assertThatThrownBy(() -> workspace.run(List.of("sh", "-c", "echo second; exit 3")))
          .hasMessageContaining("sh exited with code 3\nsecond");
    }
  }

  @Test
  void aServerThatExitsFailsTheMeasurement() throws IOException {
    try (var workspace = new Workspace()) {
      workspace
          .startServer("store1", List.of("echo", "disk full"), Map.of())
          .awaitExit(Duration.ofMinutes(1));
      assertThatThrownBy(() -> workspace.run(List.of("true")))
          .hasMessageContaining("store1 has exited\ndisk full");
    }
  }

  @Test
  void closingKillsTheProgramsAndRemovesTheirFiles() throws IOException {
    var workspace = new Workspace();
    var program = workspace.start(List.of("sleep", "600"));
    workspace.close();
    assertThat(program.hasExited()).isTrue();
    assertThat(workspace.directory()).doesNotExist();
  }
}
