package dev.cairn.pd.schedule.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.rpc.placement.RequestTotals;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LeaderRampTest {
  private final MultiRegionCluster cluster = new MultiRegionCluster(3, 180, 96);

  private final long[][] requestCounts = new long[4][RequestTotals.BUCKETS];

  private int leadersAfter(long seconds) {
    return cluster.run(Duration.ofSeconds(seconds)).driver().storeTotals(1).leaders();
  }

  @Test
  void aRestartedStoreGetsLeadersGraduallyOnceItHasCaughtUp() {
    restart();
    assertThat(leadersAfter(3)).isBetween(1, 6);
    assertThat(leadersAfter(12)).isBetween(20, 30);
    assertThat(leadersAfter(30)).isGreaterThan(50);
  }

  private void restart() {
    cluster.process(1, 100, false).run(Duration.ofMinutes(5));
    cluster.report(1, 1, true);
    assertThat(leadersAfter(120)).isZero();
    cluster.process(1, 100, true).process(1, 200, true);
    assertThat(leadersAfter(60)).isZero();
    cluster.process(1, 200, false);
  }

  /// Every five seconds, each store reports `writes` more writes in a latency bucket.
  private int leadersAfterServing(int seconds, int writes, int ownBucket, int othersBucket) {
    var noReads = Collections.nCopies(RequestTotals.BUCKETS, 0L);
    int leaders = 0;
    for (int elapsed = 0; elapsed < seconds; elapsed += 5) {
      for (int store = 3; store >= 1; store--) {
        requestCounts[store][store == 1 ? ownBucket : othersBucket] += writes;
        var totals =
            new RequestTotals(
                0, 0, 0, noReads, Arrays.stream(requestCounts[store]).boxed().toList());
        cluster.driver().storeHeartbeat(store, cluster.driver().store(store).stats(), totals);
      }
      leaders = leadersAfter(5);
    }
    return leaders;
  }

  @Test
  void theRampPausesWhileTheStoreIsSlowerThanTheOthers() {
    restart();
    assertThat(leadersAfterServing(60, 1_000, 13, 7)).isBetween(1, 10);
    assertThat(leadersAfterServing(10, 1_000, 7, 7)).isBetween(20, 30);
    assertThat(leadersAfterServing(30, 1_000, 7, 7)).isGreaterThan(50);
  }

  @Test
  void aStoreThatStaysSlowGetsItsLeadersInTheEnd() {
    restart();
    assertThat(leadersAfterServing(290, 1_000, 13, 7)).isBetween(1, 10);
    assertThat(leadersAfterServing(50, 1_000, 13, 7)).isGreaterThan(50);
  }

  @ParameterizedTest
  @CsvSource({"5, 13, 7", "1000, 9, 3", "1000, 13, 12"})
  void aStoreThatIsIdleOrFastOrAsSlowAsTheOthersIsNotDelayed(int writes, int own, int others) {
    restart();
    assertThat(leadersAfterServing(45, writes, own, others)).isGreaterThan(50);
  }
}
