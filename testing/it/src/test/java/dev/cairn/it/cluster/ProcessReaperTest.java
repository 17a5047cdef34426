package dev.cairn.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

final class ProcessReaperTest {
  @Test
  void aProcessThatExitsByItselfIsNoLongerKilled() throws IOException {
    var process = new ProcessBuilder("cat").start();
    ProcessReaper.watch(process);
    assertThat(ProcessReaper.isWatching(process)).isTrue();

    process.getOutputStream().close();

    RealCluster.awaiting("its id leaves the list").until(() -> !ProcessReaper.isWatching(process));
  }
}
