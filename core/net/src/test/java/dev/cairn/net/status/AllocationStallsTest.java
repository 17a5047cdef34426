package dev.cairn.net.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.net.ready.SmallJvm;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
final class AllocationStallsTest {
  @ParameterizedTest
  @ValueSource(strings = {SmallJvm.STORE_COLLECTOR, SmallJvm.PD_COLLECTOR, "-XX:+UseZGC"})
  void aCollectorThatFallsBehindIsNoticed(String collector)
      throws IOException, InterruptedException {
    assertThat(SmallJvm.run(Allocator.class, collector)).contains("before: 0", "stalled: true");
  }

  /// Fills the heap, which no collector can keep up with.
  static final class Allocator {
    private Allocator() {}

    @SuppressWarnings("SystemOut") // The test reads the output.
    public static void main(String[] arguments) {
      var stalls = AllocationStalls.OF_PROCESS;
      for (int i = 0; i < 10; i++) {
        System.gc();
      }
      System.out.println("before: " + stalls.count());
      try {
        var _ =
            Stream.generate(() -> new byte[64 << 10])
                .collect(Collectors.toCollection(ArrayList::new));
      } catch (OutOfMemoryError _) {
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> stalls.count() > 0);
      }
      System.out.println("stalled: " + (stalls.count() > 0));
    }
  }
}
