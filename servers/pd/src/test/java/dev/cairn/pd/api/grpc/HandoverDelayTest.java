package dev.cairn.pd.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class HandoverDelayTest {
  private final EmbeddedChannel timer = new EmbeddedChannel();
  private boolean isLeader = true;
  private final HandoverDelay delay = new HandoverDelay(() -> isLeader);
  private final HandoverDelay.Refusals refusals = delay.forNextServices();
  private int refused;
  private boolean isServed;

  @BeforeEach
  void refuseACall() {
    timer.freezeTime();
    delay.onServicesInstalled();
    refuse();
  }

  private void refuse() {
    refusals.run(() -> refused++, () -> isServed, timer.eventLoop());
  }

  private int refusedAfter(int millis) {
    for (int i = 0; i < millis; i++) {
      timer.advanceTimeBy(1, TimeUnit.MILLISECONDS);
      timer.runScheduledPendingTasks();
    }
    return refused;
  }

  @Test
  void aRefusalWaitsForTheNextServicesAndALateOneDoesNotWait() {
    assertThat(refusedAfter(100)).isZero();
    delay.onServicesInstalled();
    assertThat(refusedAfter(10)).isOne();
    refuse();
    assertThat(refused).isEqualTo(2);
  }

  @Test
  void aRefusalEndsItsWaitWhenTheSameServicesWouldTakeTheCall() {
    assertThat(refusedAfter(100)).isZero();
    isServed = true;
    assertThat(refusedAfter(10)).isOne();
  }

  @Test
  void aMemberThatDoesNotLeadRefusesAtOnce() {
    isLeader = false;
    assertThat(refusedAfter(10)).isOne();
    refuse();
    assertThat(refused).isEqualTo(2);
  }

  @Test
  void aRefusalWaitsForAtMostHalfASecond() {
    assertThat(refusedAfter(490)).isZero();
    assertThat(refusedAfter(10)).isOne();
  }
}
