package dev.cairn.operator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the container's command with a `cairn` that exits with its first argument.
final class VolumeGuardTest {
  private static final int STARTED = 7;

  @TempDir Path home;

  @BeforeEach
  void createPod() throws IOException {
    Files.createDirectory(home.resolve("volume"));
    Files.createDirectory(home.resolve("state"));
    var cairn = Files.writeString(home.resolve("cairn"), "#!/bin/sh\nexit $1\n");
    Files.setPosixFilePermissions(cairn, PosixFilePermissions.fromString("rwx------"));
  }

  @Test
  void aNewServerStartsAgainAfterAFailedStart() throws IOException, InterruptedException {
    assertThat(start("false")).isEqualTo(STARTED);
    assertThat(start("false")).isEqualTo(STARTED);
  }

  @Test
  void aRestartedContainerRefusesAnEmptiedVolumeWithoutTheOperator()
      throws IOException, InterruptedException {
    assertThat(start("false")).isEqualTo(STARTED);
    Files.move(home.resolve("volume/data"), home.resolve("elsewhere"));
    assertThat(start("false")).isEqualTo(VolumeGuard.REFUSAL_EXIT_CODE);
    assertThat(start("false")).isEqualTo(VolumeGuard.REFUSAL_EXIT_CODE);
    Files.move(home.resolve("elsewhere"), home.resolve("volume/data"));
    assertThat(start("false")).isEqualTo(STARTED);
  }

  @Test
  void aNewPodRefusesAnEmptiedVolumeAndLeavesItEmpty() throws IOException, InterruptedException {
    assertThat(start("true")).isEqualTo(VolumeGuard.REFUSAL_EXIT_CODE);
    assertThat(home.resolve("volume")).isEmptyDirectory();
    Files.createFile(Files.createDirectory(home.resolve("volume/data")).resolve("CAIRN"));
    assertThat(start("true")).isEqualTo(STARTED);
  }

  @Test
  void kubernetesFindsNothingToExpand() {
    assertThat(String.join(" ", VolumeGuard.COMMAND)).doesNotContain("$(", "$$");
  }

  private int start(String hasData) throws IOException, InterruptedException {
    var line = new ArrayList<>(VolumeGuard.COMMAND);
    line.add("" + STARTED);
    var builder = new ProcessBuilder(line).directory(home.toFile());
    builder.environment().put("PATH", home + ":" + System.getenv("PATH"));
    builder.environment().put("POD_STATE_DIR", home + "/state");
    builder.environment().put(VolumeGuard.VARIABLE, hasData);
    return builder.start().waitFor();
  }
}
