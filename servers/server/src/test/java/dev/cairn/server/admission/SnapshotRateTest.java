package dev.cairn.server.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.rpc.placement.RequestTotals;
import dev.cairn.server.pd.RequestCounts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SnapshotRateTest {
  private static final int NORMAL_BUCKET = 7;

  private final List<Long> writes = new ArrayList<>(Collections.nCopies(RequestTotals.BUCKETS, 0L));
  private boolean isFollower;
  private long limit = 1L << 30;
  private SnapshotRate rate = new SnapshotRate(() -> limit, 32);

  private void second(int bucket, int requests) {
    writes.set(bucket, writes.get(bucket) + requests);
    var none = Collections.nCopies(RequestTotals.BUCKETS, 0L);
    var totals = List.copyOf(writes);
    rate.update(new RequestCounts(none, isFollower ? none : totals), isFollower ? totals : none);
  }

  /// Returns the mean rate of a transfer that doubles the latency above `harmless`.
  private long transfer(long harmless, int requests) {
    long sum = 0;
    for (int i = 0; i < 200; i++) {
      long now = rate.bytesPerSecond();
      sum += i < 100 ? 0 : now;
      second(NORMAL_BUCKET + (now > harmless ? 1 : 0), requests);
    }
    return sum / 100;
  }

  @Test
  void theRateSettlesBelowWhatSlowsRequestsDown() {
    second(NORMAL_BUCKET, 1_000);
    assertThat(transfer(400L << 20, 1_000)).isBetween(250L << 20, 400L << 20);
    assertThat(transfer(Long.MAX_VALUE, 1_000)).isEqualTo(limit);
    assertThat(transfer(0, 1_000)).isEqualTo(SnapshotRate.LOWEST);
  }

  @Test
  void withoutANormalLatencyTheRateGrowsOnlyOnAnIdleStore() {
    assertThat(transfer(0, 1_000)).isEqualTo(SnapshotRate.INITIAL);
    assertThat(transfer(0, 0)).isEqualTo(limit);
  }

  @Test
  void theConfiguredLimitHolds() {
    limit = 1 << 20;
    assertThat(transfer(0, 0)).isEqualTo(limit);
    limit = 0;
    assertThat(transfer(0, 0)).isZero();
  }

  @Test
  void twoCoresStartLowerAndSlowDownFurther() {
    rate = new SnapshotRate(() -> limit, 2);
    second(NORMAL_BUCKET, 1_000);
    assertThat(rate.bytesPerSecond()).isEqualTo(25L << 20);
    assertThat(transfer(0, 1_000)).isEqualTo(8L << 20);
    assertThat(transfer(Long.MAX_VALUE, 1_000)).isEqualTo(limit);
  }

  @Test
  void aStoreWithoutRequestsFollowsTheLatencyOfItsLog() {
    isFollower = true;
    second(NORMAL_BUCKET, 1_000);
    assertThat(transfer(400L << 20, 1_000)).isBetween(250L << 20, 400L << 20);
  }
}
