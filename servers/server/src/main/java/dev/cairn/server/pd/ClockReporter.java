package dev.cairn.server.pd;

import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Periodic;
import dev.cairn.rpc.placement.ClusterTimeClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import kvproto.cairnpb.TimeHeartbeatRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports the store's clock to PD, and gives the cluster's time to the [ClusterClock].
public record ClockReporter(ClusterClock clock, ClusterTimeClient pd, Loop loop) {
  private static final Logger log = LoggerFactory.getLogger(ClockReporter.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /// Completes when the clock has the cluster's time. That takes one call, unless the store's clock
  /// differs from a new PD leader's provisional time.
  ///
  /// @param store 0 if the store has no id yet
  public CompletableFuture<Void> synchronize(long store) {
    return report(store)
        .thenCompose(_ -> clock.isKnown() ? CompletableFuture.completedFuture(null) : retry(store));
  }

  private CompletableFuture<Void> retry(long store) {
    log.atInfo().log("store is waiting for the cluster's time, since its clock differs from PD's");
    var due = new CompletableFuture<Long>();
    loop.schedule(INTERVAL, () -> due.complete(store));
    return due.thenCompose(this::synchronize);
  }

  /// Reports until the loop is closed.
  public void start(long store) {
    var _ = Periodic.poll(loop, INTERVAL, () -> report(store));
  }

  private CompletableFuture<Void> report(long store) {
    var sentNanos = new AtomicLong();
    return pd.heartbeat(
            () -> {
              var request = TimeHeartbeatRequest.newBuilder().setStoreId(store);
              sentNanos.set(clock.monotonicNanos());
              return request
                  .setWallUnixMs(clock.ownMillis())
                  .setContinuedUnixMs(clock.isKnown() ? clock.wallMillis() : 0);
            })
        .thenAccept(response ->
            clock.update(response.getClusterUnixMs(), response.getProvisional(), sentNanos.get()));
  }
}
