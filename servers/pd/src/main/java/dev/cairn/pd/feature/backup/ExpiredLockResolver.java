package dev.cairn.pd.feature.backup;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.service.locks.LockResolverClient;
import dev.cairn.pd.service.locks.ResolveLocksTask;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import kvproto.cairnpb.LogTaskInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Resolves expired locks while the log backup's checkpoint lags, or a flush fails to advance it.
///
/// A lock that a dead client left holds the checkpoint, and the checkpoint holds GC, which would
/// otherwise resolve the lock. Live transactions are skipped. This runs whether PD or TiDB drives
/// GC. It also finds the transactions whose locks cannot be resolved because of a damaged record.
///
/// One thread calls [#tick] and [#close]; the scans run on a separate thread.
final class ExpiredLockResolver implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ExpiredLockResolver.class);
  private static final int REGIONS_PER_BATCH = 256;

  /// The tolerated lag beyond the flush interval, the minimum age of a resolved lock, and the pause
  /// between scans, as a difference of timestamps.
  private static final long GRACE = Timestamps.ofMillis(Duration.ofSeconds(30).toMillis());

  /// The last two after a flush without progress, for which a command may be waiting.
  private static final long HELD_GRACE = Timestamps.ofMillis(Duration.ofSeconds(5).toMillis());

  private final Loops loops;
  private final LockResolverClient client;
  private final Supplier<Optional<LogTaskInfo>> task;
  private final BooleanSupplier heldFlushes;
  private final LongSupplier timestamps;
  private final Consumer<Throwable> onFailure;
  private final AtomicBoolean busy = new AtomicBoolean();
  private final Set<Long> damagedInScan = new HashSet<>();
  private volatile Set<Long> damaged = Set.of();
  private volatile boolean closed;
  private @Nullable ResolveLocksTask scan;
  private long lastScanEndTs;

  /// Whether a flush has made no progress since the last scan ended.
  private boolean isHeld;

  /// Creates a resolver that is idle while there is no running task.
  ///
  /// @param task the log backup task; must not block
  /// @param heldFlushes whether a store has flushed without progress since the last call
  /// @param timestamps allocates fresh timestamps
  /// @param onFailure called when no timestamp can be allocated
  ExpiredLockResolver(
      Loops loops,
      LockResolverClient client,
      Supplier<Optional<LogTaskInfo>> task,
      BooleanSupplier heldFlushes,
      LongSupplier timestamps,
      Consumer<Throwable> onFailure) {
    this.loops = loops;
    this.client = client;
    this.task = task;
    this.heldFlushes = heldFlushes;
    this.timestamps = timestamps;
    this.onFailure = onFailure;
  }

  /// Starts a batch of work unless one is running. Call once a second.
  void tick() {
    var running = task.get().filter(found -> !found.getPaused());
    if (running.isPresent() && !closed && busy.compareAndSet(false, true)) {
      loops.spawn("pd-lock-resolver", () -> runBatch(running.get()));
    }
  }

  private void runBatch(LogTaskInfo running) {
    try {
      long now = timestamps.getAsLong();
      long interval = Timestamps.ofMillis(running.getFlushIntervalMs());
      isHeld |= heldFlushes.getAsBoolean();
      long grace = isHeld ? HELD_GRACE : GRACE;
      // The locks of damaged transactions cause no lag, but must be resolved after a repair.
      if (now - running.getCheckpoint() <= interval + GRACE && damaged.isEmpty() && !isHeld) {
        scan = null;
      } else if (scan == null && now - lastScanEndTs >= grace) {
        scan = new ResolveLocksTask(client, timestamps, now - grace, KeyRange.ALL, _ -> true);
        damagedInScan.clear();
        scan.skipDamaged(damagedInScan::add);
      }
      if (scan != null && scan.run(REGIONS_PER_BATCH, () -> !closed)) {
        scan = null;
        isHeld = false;
        publishDamaged();
        lastScanEndTs = timestamps.getAsLong();
      }
    } catch (IOException e) {
      log.atDebug()
          .addKeyValue("reason", e.getMessage())
          .log("cannot resolve expired locks for the log backup; retrying");
    } catch (CairnException e) {
      onFailure.accept(e);
    } finally {
      busy.set(false);
    }
  }

  private void publishDamaged() {
    if (!damaged.containsAll(damagedInScan)) {
      log.atWarn()
          .addKeyValue("transactions", damagedInScan.size())
          .log(
              "damaged records keep transactions locked, so the log backup records their keys as lost; run `cairn ctl region --check`");
    }
    damaged = Set.copyOf(damagedInScan);
  }

  /// The start ts of the damaged transactions that the last complete scan has found. Any thread.
  Set<Long> damagedTxns() {
    return damaged;
  }

  /// Starts no more batches, and ends the running one after its current Region.
  @Override
  public void close() {
    closed = true;
  }
}
