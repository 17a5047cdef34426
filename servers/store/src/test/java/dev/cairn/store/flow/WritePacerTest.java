package dev.cairn.store.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.cairn.base.testing.ManualLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WritePacerTest {
  private static final int BYTES = 1_000;

  private final ManualLoop loop = new ManualLoop();
  private final WritePacer pacer = new WritePacer(loop.clock(), () -> loop);
  private final List<Integer> written = new ArrayList<>();
  private int offered;

  /// Offers writes, and returns how many were accepted.
  private int offer(int count) {
    int accepted = 0;
    for (int i = 0; i < count; i++) {
      int number = offered++;
      if (pacer.tryPass(BYTES)) {
        written.add(number);
        accepted++;
      } else if (pacer.delay(BYTES, () -> written.add(number))) {
        accepted++;
      }
    }
    return accepted;
  }

  @Test
  void withoutALimitNothingWaits() {
    offer(10_000);
    assertThat(written).hasSize(10_000);
  }

  @Test
  void aWriteThatThrowsDoesNotRunAgainOnClose() {
    pacer.setRate(100 * BYTES);
    Runnable failing =
        () -> {
          written.add(-1);
          throw new IllegalStateException("a bug in a callback");
        };
    assertThat(pacer.delay(BYTES, failing)).isTrue();
    offer(1);
    assertThatIllegalStateException().isThrownBy(() -> loop.advance(Duration.ofMillis(100)));
    pacer.close();
    assertThat(written).containsExactly(-1, 0);
  }

  @Test
  void writesPassAtTheRateAndInOrder() {
    pacer.setRate(100 * BYTES);
    assertThat(offer(80)).isEqualTo(80);
    loop.advance(Duration.ofMillis(500));
    assertThat(written).hasSizeBetween(50, 51);
    offer(20);
    loop.advance(Duration.ofMillis(500));
    assertThat(written).hasSize(100).isSorted();
  }

  @Test
  void aWriteThatWouldWaitMoreThanASecondIsRefused() {
    pacer.setRate(100 * BYTES);
    int accepted = offer(1_000);
    assertThat(accepted).isBetween(100, 102);
    loop.advance(Duration.ofSeconds(5));
    assertThat(written).hasSize(accepted);
  }

  @Test
  void noWriteOvertakesTheWaitingOnesWhenTheLimitEnds() {
    pacer.setRate(100 * BYTES);
    offer(50);
    pacer.setRate(WritePacer.UNLIMITED);
    offer(50);
    loop.advance(Duration.ofMillis(2));
    offer(50);
    assertThat(written).hasSize(150).isSorted();
  }

  @Test
  void closingRunsTheWaitingWrites() {
    pacer.setRate(100 * BYTES);
    offer(50);
    pacer.close();
    assertThat(written).hasSize(50);
    assertThat(offer(1)).isZero();
  }
}
