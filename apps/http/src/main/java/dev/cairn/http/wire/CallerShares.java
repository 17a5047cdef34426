package dev.cairn.http.wire;

import java.util.HashMap;
import java.util.Map;

/// Divides one resource of the server among the callers' names. A name may hold two thirds of what
/// the others leave, so that some remains for the next. Thread-safe.
public final class CallerShares {
  private final String resource;
  private final long capacity;
  private final Map<String, Long> heldByCaller = new HashMap<>();
  private long held;

  /// @param resource names it in errors
  public CallerShares(String resource, long capacity) {
    this.resource = resource;
    this.capacity = capacity;
  }

  /// Throws [ApiException] if the caller would exceed its share. Otherwise [#release] must follow.
  public synchronized void acquire(String caller, long amount) {
    if (!fits(caller, amount)) {
      throw ApiError.UNAVAILABLE.because(
          "%s would exceed its share of this HTTP server, which is now %d %s; try again"
              .formatted(
                  caller.isEmpty() ? "the caller" : "'" + caller + "'", share(caller), resource));
    }
    add(caller, amount);
  }

  /// Waits until the amount fits the caller's share. [#release] must follow.
  public synchronized void await(String caller, long amount) throws InterruptedException {
    while (!fits(caller, amount)) {
      wait();
    }
    add(caller, amount);
  }

  private boolean fits(String caller, long amount) {
    return heldByCaller.getOrDefault(caller, 0L) + amount <= share(caller);
  }

  private long share(String caller) {
    long left = Math.max(0, capacity - (held - heldByCaller.getOrDefault(caller, 0L)));
    return left - left / 3;
  }

  public void release(String caller, long amount) {
    add(caller, -amount);
  }

  /// Changes what the caller holds, whatever its share.
  synchronized void add(String caller, long amount) {
    held += amount;
    heldByCaller.merge(caller, amount, Long::sum);
    heldByCaller.remove(caller, 0L);
    if (amount < 0) {
      notifyAll();
    }
  }
}
