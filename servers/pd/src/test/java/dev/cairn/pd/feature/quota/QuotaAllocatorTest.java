package dev.cairn.pd.feature.quota;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import java.time.Duration;
import java.util.List;
import kvproto.cairnpb.QuotaHeartbeatRequest;
import org.junit.jupiter.api.Test;

final class QuotaAllocatorTest {
  private static final TenantQuota QUOTA = TenantQuota.parse("keyspace/7", "900");

  private final ManualClock clock = new ManualClock();
  private final QuotaAllocator allocator = new QuotaAllocator(clock);

  private long share(long store, double used, boolean throttled) {
    var request = QuotaHeartbeatRequest.newBuilder().setStoreId(store);
    request
        .addUsageBuilder()
        .setTenant(QUOTA.tenant())
        .setUnitsPerSecond(used)
        .setThrottled(throttled);
    return Math.round(
        allocator.heartbeat(request.build(), List.of(QUOTA)).getShares(0).getUnitsPerSecond());
  }

  @Test
  void theQuotaFollowsTheLoadAndOutlivesAStore() {
    share(1, 0, false);
    share(2, 0, false);
    assertThat(share(3, 0, false)).isEqualTo(300);
    assertThat(share(1, 300, true)).isEqualTo(900);
    assertThat(share(2, 0, false)).isEqualTo(15);
    assertThat(share(2, 15, true)).isEqualTo(450);
    assertThat(allocator.usage(QUOTA.tenant()).getUnitsPerSecond()).isEqualTo(315);
    clock.advance(Duration.ofSeconds(5));
    assertThat(share(2, 450, true)).isEqualTo(900);
  }
}
