package dev.cairn.server;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.store.Store;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Transfers a store's leaders away before it stops, so that clients need not wait for elections.
///
/// Ends when no leader is left, when the count has not changed for [#STALL_TIMEOUT] (no peer can
/// take over), or at the timeout. It starts the transfers repeatedly, since leaders can still
/// arrive until the other stores and PD know of the shutdown.
final class ShutdownLeaderTransfer {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final Duration STALL_TIMEOUT = Duration.ofMillis(700);

  private static final int POLLS_PER_TRANSFER = 5;

  /// Enough for the announcement to reach the other stores and PD.
  private static final int POLLS_MIN = 8;

  private final Store store;
  private final Env env;
  private final CountDownLatch finished = new CountDownLatch(1);
  private int leadersLeft;
  private long changedNanos;
  private int polls;

  private ShutdownLeaderTransfer(Store store, Env env) {
    this.store = store;
    this.env = env;
  }

  /// Blocks for at most `timeout` and returns the number of leaders left.
  static int run(Store store, Env env, Duration timeout) {
    var transfer = new ShutdownLeaderTransfer(store, env);
    transfer.await(timeout);
    return store.leaderCount();
  }

  private void await(Duration timeout) {
    store.announceShutdown();
    leadersLeft = store.leaderCount();
    changedNanos = env.clock().monotonicNanos();
    try (var loop = env.loops().open("handover", _ -> finished.countDown())) {
      loop.execute(() -> poll(loop));
      finished.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void poll(Loop loop) {
    if (polls++ % POLLS_PER_TRANSFER == 0) {
      store.transferAllLeaders();
    }
    long now = env.clock().monotonicNanos();
    int leaders = store.leaderCount();
    if (leaders != leadersLeft) {
      leadersLeft = leaders;
      changedNanos = now;
    }
    if ((leaders == 0 && polls >= POLLS_MIN) || now - changedNanos > STALL_TIMEOUT.toNanos()) {
      finished.countDown();
    } else {
      loop.schedule(POLL_INTERVAL, () -> poll(loop));
    }
  }
}
