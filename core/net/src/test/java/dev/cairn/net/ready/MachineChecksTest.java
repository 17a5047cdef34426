package dev.cairn.net.ready;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MachineChecksTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "-XX:+UseSerialGC",
        SmallJvm.STORE_COLLECTOR,
        SmallJvm.PD_COLLECTOR,
        "-XX:+UseZGC"
      })
  void aFullHeapIsNoticedAndAFreedOneToo(String collector)
      throws IOException, InterruptedException {
    var said = SmallJvm.run(FullHeap.class, collector);
    assertThat(said).hasSize(3);
    assertThat(said.getFirst()).isEqualTo("true");
    assertThat(said.get(1)).endsWith("are in use after GC; give the process more memory");
    assertThat(said.getLast()).isEqualTo("true");
  }
}
