package dev.cairn.tools.tidb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs shell scripts in place of `tidb-server`.
final class TidbProcessTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir Path dir;

  private TidbProcess start(String script) throws IOException {
    var binary = Files.writeString(dir.resolve("tidb-server"), "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(binary, PosixFilePermissions.fromString("rwx------"));
    return TidbProcess.start(
        new TidbProcess.Config(
            binary,
            dir.resolve("data"),
            dir.resolve("tidb.log"),
            4000,
            unusedPort(),
            TidbProcess.onCairn(List.of("127.0.0.1:2379"))));
  }

  private static int unusedPort() throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  @Test
  void tidbIsBoundToLoopbackAndKeepsItsFilesInItsDirectory() throws IOException {
    try (var tidb = start("printf '%s\\n' \"$@\" \"TMPDIR=$TMPDIR\"")) {
      tidb.exit().join();
    }
    assertThat(Files.readAllLines(dir.resolve("tidb.log")))
        .contains(
            "--store=tikv",
            "--path=127.0.0.1:2379",
            "--host=127.0.0.1",
            "--status-host=127.0.0.1",
            "--advertise-address=127.0.0.1",
            "--socket=",
            "--temp-dir=" + dir.resolve("data/tmp"),
            "TMPDIR=" + dir.resolve("data/tmp"));
  }

  @Test
  void anEarlyExitIsReportedWithTheFatalErrorOfThisRun() throws IOException {
    try (var tidb = start("echo '[now] [FATAL] [\"no PD\"] [stack=\"main\"]'; exit 3")) {
      assertThatThrownBy(() -> tidb.awaitReady(TIMEOUT))
          .hasMessageContaining("exited with code 3: [\"no PD\"]; see " + dir.resolve("tidb.log"));
    }
    try (var tidb = start("echo 'unknown flag'; exit 2")) {
      assertThatThrownBy(() -> tidb.awaitReady(TIMEOUT))
          .hasMessageContaining("exited with code 2: unknown flag;");
    }
  }

  @Test
  void aServerThatNeverGetsReadyTimesOutAndIsStopped() throws IOException {
    var tidb = start("read line");
    try (tidb) {
      assertThatThrownBy(() -> tidb.awaitReady(Duration.ZERO)).hasMessageContaining("not ready");
    }
    assertThat(ProcessHandle.of(tidb.pid())).isEmpty();
  }

  @Test
  void aBadPathIsRefusedWithItsCause() throws IOException {
    assertThatThrownBy(() -> TidbProcess.checkBinary("--db.binpath", dir.resolve("none")))
        .hasMessageContaining("--db.binpath " + dir.resolve("none") + " does not exist");
    assertThatThrownBy(() -> TidbProcess.checkBinary("--db.binpath", dir))
        .hasMessageContaining("is not a file");
    var text = Files.writeString(dir.resolve("text"), "");
    assertThatThrownBy(() -> TidbProcess.checkBinary("--db.binpath", text))
        .hasMessageContaining("is not executable");
  }
}
