package dev.cairn.client.lock;

import dev.cairn.client.internal.RepeatedTask;
import dev.cairn.client.internal.TxnContext;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One candidate's part in an election; see [Locks#elect]. Thread-safe.
public final class Election implements AutoCloseable {
  private final Supplier<Optional<Lease>> acquire;
  private final Consumer<Lease> onElected;
  private final RepeatedTask campaign;
  private volatile @Nullable Lease current;
  private volatile boolean isClosed;

  Election(
      TxnContext context,
      StoredLock lock,
      Duration interval,
      Supplier<Optional<Lease>> acquire,
      Consumer<Lease> onElected) {
    this.acquire = acquire;
    this.onElected = Objects.requireNonNull(onElected, "onElected is null");
    this.campaign = new RepeatedTask(context, "the election for " + lock, interval, this::compete);
  }

  void start() {
    campaign.startAfter(Duration.ZERO);
  }

  /// The lease, while this candidate leads.
  public Optional<Lease> lease() {
    return Optional.ofNullable(current).filter(Lease::isHeld);
  }

  /// Resigns, and stops competing.
  @Override
  public void close() {
    isClosed = true;
    campaign.stop();
    Optional.ofNullable(current).ifPresent(Lease::close);
  }

  private void compete() {
    var previous = current;
    if (previous == null || previous.hasNotified()) {
      acquire.get().ifPresent(this::lead);
    }
  }

  private void lead(Lease lease) {
    current = lease;
    boolean leads = false;
    try {
      if (!isClosed) {
        onElected.accept(lease);
        leads = true;
      }
    } finally {
      if (!leads) {
        lease.close();
      }
    }
  }
}
