package dev.cairn.server.pd;

import dev.cairn.base.env.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Records when PD last accepted this store's heartbeat. Thread-safe.
public final class PdHeartbeatStatus {
  private final Clock clock;
  private final Runnable onFirst;
  private final AtomicReference<@Nullable Long> lastNanos = new AtomicReference<>();

  /// `onFirst` is called after the first accepted heartbeat and must not block.
  public PdHeartbeatStatus(Clock clock, Runnable onFirst) {
    this.clock = clock;
    this.onFirst = onFirst;
  }

  public void onHeartbeatAccepted() {
    if (lastNanos.getAndSet(clock.monotonicNanos()) == null) {
      onFirst.run();
    }
  }

  /// The time since the last accepted heartbeat; empty if there was none.
  public Optional<Duration> age() {
    return Optional.ofNullable(lastNanos.get())
        .map(last -> Duration.ofNanos(clock.monotonicNanos() - last));
  }
}
