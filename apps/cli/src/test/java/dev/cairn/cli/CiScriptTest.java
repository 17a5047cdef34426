package dev.cairn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `.ci/run`, with a package manager that installs nothing and a launcher that copies reports.
final class CiScriptTest {
  private ScriptSandbox box;

  @BeforeEach
  void install(@TempDir Path dir) throws IOException {
    box = new ScriptSandbox(dir);
    box.script(".ci/run", ScriptSandbox.source(".ci/run"));
    box.script("tools/apt-get", "");
    box.script("cairn", "echo \"cairn $*\"; mkdir -p testing/it; cp -R reports testing/it/target");
    box.write("reports/surefire-reports/TEST-ATest.xml", "<testcase/>");
    box.write("reports/failsafe-reports/TEST-AnIT.xml", "<testcase/>");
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

  @ParameterizedTest
  @ValueSource(strings = {"surefire", "failsafe"})
  void aSkippedTestFails(String plugin) throws IOException, InterruptedException {
    box.write("reports/" + plugin + "-reports/TEST-Other.xml", "<skipped message=\"no etcd\"/>");
    assertThat(box.fails(".ci/run")).contains("TEST-Other.xml", "no etcd", "were skipped");
  }

  @Test
  void missingReportsFail() throws IOException, InterruptedException {
    Files.delete(box.path("reports/failsafe-reports/TEST-AnIT.xml"));
    assertThat(box.fails(".ci/run")).contains("could not read the test reports");
  }
}
