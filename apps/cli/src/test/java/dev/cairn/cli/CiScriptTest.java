package dev.cairn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `.ci/run`, with a package manager that installs nothing and a launcher that copies reports.
final class CiScriptTest {
  private static final String PIP = ".cache/cairn/otel-venv/bin/pip";
  private static final String TIKV_PIP = ".cache/cairn/tikv-venv/bin/pip";

  private ScriptSandbox box;

  @BeforeEach
  void install(@TempDir Path dir) throws IOException {
    box = new ScriptSandbox(dir);
    box.script(".ci/run", ScriptSandbox.source(".ci/run"));
    box.script("tools/apt-get", "");
    box.script("tools/python3", "");
    box.script(PIP, "");
    box.script(TIKV_PIP, "");
    box.script("cairn", "echo \"cairn $*\"; mkdir target; cp -R reports target/test-run");
    box.write("reports/skipped.txt", "");
  }

  @Test
  void itRunsTheFullTier() throws IOException, InterruptedException {
    assertThat(box.succeeds(".ci/run")).isEqualTo("cairn test --full\n");
  }

  @Test
  void aFailedInstallFailsBeforeAnyTest() throws IOException, InterruptedException {
    box.script("tools/apt-get", "exit 100");
    assertThat(box.fails(".ci/run"))
        .contains("could not install", "etcd-server")
        .doesNotContain("cairn test");
  }

  @Test
  void aFailedInstallOfThePythonSdkFailsBeforeAnyTest() throws IOException, InterruptedException {
    box.script(PIP, "exit 1");
    assertThat(box.fails(".ci/run"))
        .contains("could not install the OpenTelemetry SDK")
        .doesNotContain("cairn test");
  }

  @Test
  void aFailedInstallOfThePythonClientFailsBeforeAnyTest()
      throws IOException, InterruptedException {
    box.script(TIKV_PIP, "exit 1");
    assertThat(box.fails(".ci/run"))
        .contains("could not install TiKV's Python client")
        .doesNotContain("cairn test");
  }

  @Test
  void aSkippedTestFails() throws IOException, InterruptedException {
    box.write("reports/skipped.txt", "EtcdctlIT putsAndGets(): no etcd\n");
    assertThat(box.fails(".ci/run")).contains("EtcdctlIT", "no etcd", "were skipped");
  }

  @Test
  void aFailedTestFails() throws IOException, InterruptedException {
    box.script("cairn", "mkdir target; cp -R reports target/test-run; exit 1");
    assertThat(box.fails(".ci/run")).isEmpty();
  }

  @Test
  void missingReportsFail() throws IOException, InterruptedException {
    Files.delete(box.path("reports/skipped.txt"));
    assertThat(box.fails(".ci/run")).contains("could not read the list of skipped tests");
  }
}
