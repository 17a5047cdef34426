package dev.cairn.net.ready;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class MachineChecksTest {
  @Test
  void aFullHeapIsNoticedAndAFreedOneToo() throws IOException, InterruptedException {
    var process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx48m",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                FullHeap.class.getName())
            .redirectErrorStream(true)
            .start();
    var said = new String(process.getInputStream().readAllBytes(), UTF_8).lines().toList();
    assertThat(process.waitFor()).as("%s", said).isZero();
    assertThat(said).hasSize(3);
    assertThat(said.getFirst()).isEqualTo("true");
    assertThat(said.get(1)).endsWith("are in use after GC; give the process more memory");
    assertThat(said.getLast()).isEqualTo("true");
  }
}
