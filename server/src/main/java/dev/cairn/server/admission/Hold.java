package dev.cairn.server.admission;

import dev.cairn.engine.replicated.RegionError;

/// The memory that one read reserves for its request and results. It reserves in growing chunks, so
/// that adding a pair is cheap. Not thread-safe.
public final class Hold implements AutoCloseable {
  private static final long PIECE_BYTES = 64 << 10;

  private final Admission admission;
  private long taken;
  private long used;

  Hold(Admission admission) {
    this.admission = admission;
  }

  /// Reserves `bytes` more. Returns false, and reserves nothing, if the quota is exhausted.
  public boolean tryAdd(long bytes) {
    long wanted = used + bytes;
    if (wanted > taken) {
      long more = Math.max(wanted - taken, Math.min(PIECE_BYTES, taken));
      if (!admission.tryTake(more)) {
        return false;
      }
      taken += more;
    }
    used = wanted;
    return true;
  }

  /// The error for a read that found the quota exhausted.
  public RegionError busy() {
    return admission.busy();
  }

  @Override
  public void close() {
    if (taken > 0) {
      admission.give(taken);
      taken = 0;
      used = 0;
    }
  }
}
