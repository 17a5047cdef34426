package dev.cairn.tools.replicate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.feed.FeedReader;
import org.junit.jupiter.api.Test;

final class CatchUpTimerTest {
  private final CatchUpTimer timer = new CatchUpTimer(100, 0);

  private static ReplicationState state(long checkpoint, long raw, long now, String obstacle) {
    return new ReplicationState(
        "1",
        checkpoint,
        null,
        null,
        null,
        null,
        new Heartbeat(now, now, obstacle, false),
        Coverage.followedUpTo(raw));
  }

  @Test
  void onlyAStepTowardsTheTimestampIsProgress() {
    assertThat(timer.observe(null, 5)).hasNanos(5);
    assertThat(timer.observe(state(100, 50, 10, ""), 10)).isZero();
    assertThat(timer.observe(state(200, 50, 20, "no leader"), 20)).hasNanos(10);
    assertThat(timer.observe(state(300, 60, 30, ""), 30)).isZero();
  }

  @Test
  void aScanDoesNotCountForAsLongAsItIsReported() {
    assertThat(timer.observe(state(50, 50, 10, ""), 10)).isZero();
    var scanning = state(50, 50, 20, FeedReader.SCANNING);
    assertThat(timer.observe(scanning, 20)).isZero();
    assertThat(timer.observe(scanning, 90)).hasNanos(70);
  }
}
