package dev.cairn.mvcc.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.mvcc.concurrency.WaiterManager.Edge;
import java.time.Duration;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class WaitForGraphTest {
  private final ManualClock clock = new ManualClock();
  private final WaitForGraph graph = new WaitForGraph(clock, Duration.ofSeconds(1));

  private static Edge edge(long waiter, long holder) {
    return new Edge(waiter, holder, Key.of(new byte[] {(byte) holder}), false, ByteString.EMPTY);
  }

  private String waits(long waiter, long holder) {
    return graph.add(edge(waiter, holder)).stream()
        .map(edge -> edge.waiter() + "→" + edge.holder())
        .collect(Collectors.joining(" "));
  }

  @Test
  void cycleStartsWithTheEdgeThatWouldCloseIt() {
    assertThat(waits(1, 2)).isEmpty();
    assertThat(waits(2, 3)).isEmpty();
    assertThat(waits(2, 4)).isEmpty();
    assertThat(waits(4, 5)).isEmpty();
    assertThat(waits(5, 1)).isEqualTo("5→1 1→2 2→4 4→5");
    // The rejected edge was not added, so there is no cycle.
    assertThat(waits(3, 5)).isEmpty();
    assertThat(waits(4, 1)).isEqualTo("4→1 1→2 2→4");
  }

  @Test
  void removedEdgeIsInNoCycle() {
    waits(1, 2);
    graph.remove(edge(1, 2));
    graph.remove(edge(1, 2));
    assertThat(waits(2, 1)).isEmpty();
  }

  @Test
  void expiredEdgeIsInNoCycle() {
    waits(1, 2);
    waits(3, 4);
    clock.advance(Duration.ofMillis(500));
    waits(1, 2);
    clock.advance(Duration.ofMillis(500));
    assertThat(waits(4, 3)).isEmpty();
    assertThat(waits(2, 1)).isEqualTo("2→1 1→2");
  }
}
