package dev.cairn.gateway.storage;

import dev.cairn.gateway.mapping.Reading;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;

/// Deletes old history. A TTL could not, on a cluster with API V1 and transactions.
public final class Retention {
  private static final int PASSES_PER_PERIOD = 100;

  private final Duration period;
  private boolean hasRun;

  public Retention(Duration period) {
    this.period = period;
  }

  /// Makes passes until one fails, and gives `report` an empty string after each.
  public void run(DeviceStore store, Consumer<String> report) throws InterruptedException {
    // The first pass can be long, and readiness does not wait for it.
    if (!hasRun) {
      hasRun = true;
      report.accept("");
    }
    while (true) {
      apply(store);
      report.accept("");
      Thread.sleep(pause());
    }
  }

  void apply(DeviceStore store) {
    long oldest = Reading.toNanos(Instant.now().minus(period));
    store.devices().forEach(device -> store.deleteBefore(device, oldest));
  }

  /// The pause between passes: from a second to ten minutes.
  private Duration pause() {
    return Duration.ofSeconds(Math.clamp(period.toSeconds() / PASSES_PER_PERIOD, 1, 600));
  }
}
