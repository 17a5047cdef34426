package dev.cairn.store.health;

import dev.cairn.multiraft.transport.StoreStatus.Phase;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// Decides when a store that has started is fit to get leaders and replicas.
///
/// Thread: the health loop.
public final class CatchUpMonitor {
  /// Regions without a quorum must not keep the store from all work.
  public static final Duration TIMEOUT = Duration.ofMinutes(5);

  /// A check scans all Regions.
  private static final int SAMPLES_PER_CHECK = 3;

  private final StoreHealth health;
  private final BooleanSupplier isCaughtUp;
  private long samples;

  public CatchUpMonitor(StoreHealth health, BooleanSupplier isCaughtUp) {
    this.health = health;
    this.isCaughtUp = isCaughtUp;
  }

  public void onSample() {
    if (health.phase() != Phase.CATCHING_UP || samples++ % SAMPLES_PER_CHECK != 0) {
      return;
    }
    if (isCaughtUp.getAsBoolean() || samples * StoreHealth.SAMPLE_MILLIS > TIMEOUT.toMillis()) {
      health.markCaughtUp();
    }
  }
}
