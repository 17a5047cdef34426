package dev.cairn.tools.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ChildProcessTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir private Path dir;

  private ChildProcess shell(String script) {
    return new ChildProcess("child", dir.resolve("logs/child.log")) {
      @Override
      protected Process launch() throws IOException {
        return startLogged(new ProcessBuilder("/bin/sh", "-c", script));
      }
    };
  }

  @Test
  void theOutputOfAllRunsIsKept() {
    var child = shell("echo out; echo err >&2; exit 3");
    assertThat(child.hasExited()).isFalse();

    for (int run = 0; run < 2; run++) {
      child.start();
      assertThat(child.awaitExit(TIMEOUT)).isEqualTo(3);
    }

    assertThat(child.hasExited()).isTrue();
    assertThat(child.output()).isEqualTo("out\nerr\nout\nerr\n");
    assertThat(child.logTail(1)).isEqualTo("err");
  }

  @Test
  void anExitBeforeReadinessIsReportedWithTheLog() {
    var child = shell("echo address in use; exit 2");
    child.start();

    assertThatThrownBy(() -> child.awaitReady(TIMEOUT, () -> false))
        .hasMessageContainingAll("child exited with code 2", "address in use");
  }

  @Test
  void theWaitForReadinessEndsAtItsTimeout() {
    try (var child = shell("exec sleep 600")) {
      child.start();

      assertThatThrownBy(() -> child.awaitReady(Duration.ZERO, () -> false))
          .hasMessageContaining("child is not ready after 0 s");
    }
  }

  @Test
  void aRunningProcessCanBePausedResumedAndStoppedButNotStartedTwice() {
    try (var child = shell("exec sleep 600")) {
      child.start();
      assertThatThrownBy(child::start).hasMessage("child is alive already");

      child.pause();
      child.resume();

      assertThat(child.stop(TIMEOUT)).as("ended by SIGTERM").isEqualTo(128 + 15);
    }
  }
}
