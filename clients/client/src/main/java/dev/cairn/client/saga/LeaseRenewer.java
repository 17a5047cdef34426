package dev.cairn.client.saga;

import dev.cairn.base.error.CairnException;
import dev.cairn.client.saga.internal.RunRecord;
import java.util.function.Supplier;

/// Renews the lease of a run in the background, three times per lease. Safety does not depend on
/// it: a missed renewal only allows a takeover. Thread-safe.
final class LeaseRenewer {
  private final CoordinatorContext context;
  private final Supplier<RunRecord> run;
  private volatile boolean isStopped;

  LeaseRenewer(CoordinatorContext context, Supplier<RunRecord> run) {
    this.context = context;
    this.run = run;
  }

  void start() {
    context.txn().context().cluster().schedule(context.lease().dividedBy(3), this::renew);
  }

  void stop() {
    isStopped = true;
  }

  private void renew() {
    if (isStopped) {
      return;
    }
    try {
      long now = context.nowMillis();
      var current = run.get();
      // A late run is not renewed, so that recovery can compensate it while its action hangs.
      if (!current.isLate(now)
          && !context.store().renew(current, now + context.lease().toMillis())) {
        return;
      }
    } catch (CairnException unused) {
      // The cluster may recover before the lease expires.
    } catch (IllegalStateException unused) {
      // The client is closed.
      return;
    }
    start();
  }
}
