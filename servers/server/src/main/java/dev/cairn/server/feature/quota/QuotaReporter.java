package dev.cairn.server.feature.quota;

import dev.cairn.base.env.Loop;
import dev.cairn.net.placement.LogTaskClient;
import dev.cairn.net.placement.PdClient;
import java.time.Duration;
import java.util.List;
import kvproto.cairnpb.QuotaHeartbeatRequest;

/// Reports the use of quotas to PD, and takes the store's new shares. While PD cannot be reached,
/// the last shares stay in force.
record QuotaReporter(long store, TenantLimiter limiter, PdClient pd, Loop loop) {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(3);

  /// Runs until the loop is closed.
  void start() {
    loop.execute(this::report);
  }

  private void report() {
    var request =
        QuotaHeartbeatRequest.newBuilder()
            .setStoreId(store)
            .addAllUsage(limiter.takeUsage())
            .build();
    var _ =
        pd.quotaHeartbeat(request)
            .whenCompleteAsync(
                (response, failure) -> {
                  if (failure == null) {
                    limiter.update(response.getSharesList());
                  } else if (LogTaskClient.isUnsupported(failure)) {
                    limiter.update(List.of());
                  }
                  loop.schedule(failure == null ? INTERVAL : RETRY_INTERVAL, this::report);
                },
                loop::execute);
  }
}
