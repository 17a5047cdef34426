package dev.cairn.client.internal;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.RandomSource;
import dev.cairn.client.error.InterruptedCallException;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.CallLimiter;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.Router;
import dev.cairn.client.txn.TxnClient;
import dev.cairn.client.txn.TxnCluster;
import dev.cairn.client.txn.TxnConfig;
import java.time.Duration;
import java.util.function.Supplier;

/// What the transactions of the public API run on: real connections, or the simulator.
///
/// @param cluster also supplies sleeping and background tasks
/// @param router also supplies time, randomness and metrics
/// @param timeout the timeout of a call

public record TxnContext(
    TxnClient client,
    TxnCluster cluster,
    Router router,
    KeyCodec codec,
    Duration timeout,
    CallRunner calls) {
  /// A context for API V1 without threads of its own.
  public static TxnContext of(
      TxnCluster cluster, Clock clock, RandomSource random, TxnConfig config) {
    return of(cluster, new Router(clock, random, CallLimiter.POLICY, cluster::schedule), config);
  }

  /// The same, with a given router.
  public static TxnContext of(TxnCluster cluster, Router router, TxnConfig config) {
    var client = new TxnClient(cluster, router, KeyCodec.TXN, config);
    return new TxnContext(
        client, cluster, router, KeyCodec.TXN, config.timeout(), CallRunner.INLINE);
  }

  /// A copy for the transactions that renew leases; see [TxnClient#forRenewals].
  public TxnContext forRenewals() {
    return new TxnContext(client.forRenewals(), cluster, router, codec, timeout, calls);
  }

  /// A copy whose calls are steps of one call, and end by its deadline.
  public TxnContext within(CallDeadline call) {
    return new TxnContext(client.within(call), cluster, router, codec, call.remaining(), calls);
  }

  /// Runs a blocking call of the public API and records it in the metrics.
  public <T> T call(String operation, Supplier<T> call) {
    calls.checkOpen();
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedCallException("interrupted", null);
    }
    long start = router.clock().monotonicNanos();
    RuntimeException failure = null;
    try {
      return call.get();
    } catch (RuntimeException e) {
      failure = e;
      throw e;
    } finally {
      router.metrics().onCall(operation, router.clock().monotonicNanos() - start, failure);
    }
  }
}
