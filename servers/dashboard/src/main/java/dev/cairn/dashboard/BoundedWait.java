package dev.cairn.dashboard;

import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Waits for requests to other nodes, which must not hold up a response.
final class BoundedWait {
  private BoundedWait() {}

  /// Returns when all `requests` have finished or `limit` has passed. The caller inspects each.
  static void forAll(Collection<? extends CompletableFuture<?>> requests, Duration limit) {
    var finished = new CountDownLatch(requests.size());
    for (var request : requests) {
      var _ = request.whenComplete((_, _) -> finished.countDown());
    }
    try {
      var _ = finished.await(limit.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
