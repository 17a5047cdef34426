package dev.cairn.client.routing;

import dev.cairn.base.env.BriefLock;
import dev.cairn.base.rate.TokenBucket;
import java.util.concurrent.atomic.LongAdder;

/// Limits a client's quick retries at busy stores to a share of the requests that are served, and a
/// few more each second. Thread-safe.
final class RetryBudget {
  static final int RETRIES_PER_SECOND = 100;
  static final int SERVED_PER_RETRY = 10;

  private final BriefLock lock = new BriefLock();
  private final TokenBucket tokens = new TokenBucket(RETRIES_PER_SECOND, RETRIES_PER_SECOND);
  private final LongAdder served = new LongAdder();

  void onServed() {
    served.increment();
  }

  boolean tryTake(long nowNanos) {
    return lock.call(() -> {
      tokens.giveBack((double) served.sumThenReset() / SERVED_PER_RETRY);
      if (tokens.balance(nowNanos) < 1) {
        return false;
      }
      tokens.take(1, nowNanos);
      return true;
    });
  }
}
