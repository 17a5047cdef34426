package dev.cairn.pd.metadata.kv;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Allocates ids that are unique across restarts. An upper bound is persisted before any id below
/// it is returned, and is extended early so that callers rarely wait for a commit. A restart skips
/// the unused ids.
///
/// Thread-safe.
public final class IdAllocator {
  private static final Logger log = LoggerFactory.getLogger(IdAllocator.class);
  private static final long STEP = 20_000;

  /// Skips the ids that were handed out but that no store has reported.
  public static final long LOST_IDS_MARGIN = 100_000_000;

  /// No PD allocates ids this high, and a report of one must not use up the rest.
  private static final long PLAUSIBLE_MAX = 1L << 62;

  private final MetaStore meta;
  private long next;
  private long bound;
  private CompletableFuture<Void> pendingExtension = CompletableFuture.completedFuture(null);

  /// Resumes after the persisted bound. Blocks until a new bound is durable.
  public IdAllocator(MetaStore meta) {
    this.meta = meta;
    this.bound = MetaNumberCodec.read(meta, MetaKeys.ID_BOUND, 1);
    this.next = bound;
    meta.apply(new MetaBatch().put(MetaKeys.ID_BOUND, next + STEP));
    this.bound = next + STEP;
  }

  public long next() {
    return next(1);
  }

  /// Allocates `count` (at least 1) consecutive ids and returns the first. Blocks only if they
  /// exceed the durable bound.
  public long next(int count) {
    if (count < 1) {
      throw new IllegalArgumentException("id count must be positive, not " + count);
    }
    while (true) {
      CompletableFuture<Void> extension;
      synchronized (this) {
        long end = next + count;
        if (end < 0) {
          throw new CairnException(ErrorCode.BUG, "id space exhausted at " + next);
        }
        if (end + STEP / 2 > bound) {
          extendBound(end);
        }
        if (end <= bound) {
          long first = next;
          next = end;
          return first;
        }
        extension = pendingExtension;
      }
      MetaStore.await(extension);
    }
  }

  private void extendBound(long end) {
    if (pendingExtension.isDone()) {
      long newBound = end + STEP;
      pendingExtension =
          meta.submit(new MetaBatch().put(MetaKeys.ID_BOUND, newBound))
              .thenRun(() -> onBoundPersisted(newBound))
              .toCompletableFuture();
    }
  }

  private synchronized void onBoundPersisted(long newBound) {
    bound = newBound;
  }

  /// Ensures that the externally assigned `id` is never allocated.
  public synchronized void reserve(long id) {
    if (id >= next && id < Long.MAX_VALUE - 2 * STEP) {
      next = id + 1;
      if (next + STEP / 2 > bound) {
        extendBound(next);
      }
    }
  }

  /// Notes an id that a store uses. One that is not allocated yet shows that the metadata has gone
  /// back, and two Regions with one id would overwrite each other's state.
  public synchronized void observe(long id) {
    if (id >= next && id < PLAUSIBLE_MAX) {
      log.atError()
          .addKeyValue("id", id)
          .log(
              "a store uses an id that this PD has not allocated, so PD's data went back to a copy; new ids skip it, but run `cairn pd-recover --from-old-member` now");
      reserve(id + LOST_IDS_MARGIN);
    }
  }
}
