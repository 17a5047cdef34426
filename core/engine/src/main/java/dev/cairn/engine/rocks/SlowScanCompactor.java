package dev.cairn.engine.rocks;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.engine.Compaction;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compacts the ranges in which cursors skip much deleted data. RocksDB removes tombstones only
/// when writes fill a memtable or a level, however much they cost readers until then.
///
/// A compaction may be expensive, or useless while a snapshot still sees the data. So the next one
/// starts only when readers have lost as much time in a range as the last one took, or else after a
/// long pause. At most half of the time is spent compacting.
///
/// Thread: its own loop, which it blocks; [#close] on any thread.
public final class SlowScanCompactor implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SlowScanCompactor.class);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
  private static final Duration LONG_PAUSE_MIN = Duration.ofSeconds(30);
  private static final Duration FAILURE_PAUSE = Duration.ofSeconds(30);
  private static final int LONG_PAUSE_FACTOR = 20;
  private static final long NANOS_PER_COMPARISON = 25;

  private final RocksEngine engine;
  private final SlowScans scans;
  private final Clock clock;
  private final Loop loop;
  private final AtomicBoolean checking = new AtomicBoolean();
  private long lastEndNanos;
  private long lastCostNanos;

  // Guarded by this.
  private @Nullable Compaction running;
  private boolean closed;

  private SlowScanCompactor(RocksEngine engine, Clock clock, Loop loop) {
    this.engine = engine;
    this.scans = engine.slowScans();
    this.clock = clock;
    this.loop = loop;
  }

  /// Starts watching `engine`. Takes ownership of `loop`. Close the result before the engine.
  public static SlowScanCompactor start(RocksEngine engine, Clock clock, Loop loop) {
    var compactor = new SlowScanCompactor(engine, clock, loop);
    compactor.scans.onReport(compactor::wake);
    return compactor;
  }

  private void wake() {
    if (checking.compareAndSet(false, true)) {
      loop.execute(this::check);
    }
  }

  private void check() {
    var worst = scans.worst();
    if (worst == null) {
      checking.set(false);
      if (scans.worst() != null) {
        wake();
      }
    } else if (isDue(worst)) {
      long start = clock.monotonicNanos();
      boolean succeeded = compact(worst);
      scans.forget(worst);
      lastEndNanos = clock.monotonicNanos();
      lastCostNanos = succeeded ? lastEndNanos - start : FAILURE_PAUSE.toNanos();
      loop.schedule(CHECK_INTERVAL.plusNanos(lastCostNanos), this::check);
    } else {
      loop.schedule(CHECK_INTERVAL, this::check);
    }
  }

  private boolean isDue(SlowScans.Range range) {
    long longPause = Math.max(LONG_PAUSE_MIN.toNanos(), LONG_PAUSE_FACTOR * lastCostNanos);
    return range.wasted() * NANOS_PER_COMPARISON >= lastCostNanos
        || clock.monotonicNanos() - lastEndNanos >= longPause;
  }

  private boolean compact(SlowScans.Range range) {
    try {
      var compaction = engine.compaction(range.family(), range.keys(), Compaction.Options.DEFAULT);
      return begin(compaction) && compaction.run();
    } catch (CairnException failure) {
      // If the engine is broken, the next write reports it.
      log.atWarn()
          .addKeyValue("cf", range.family().familyName())
          .setCause(failure)
          .log("could not compact deleted data; scans across it stay slow until a later attempt");
      return false;
    }
  }

  private synchronized boolean begin(Compaction compaction) {
    running = compaction;
    return !closed;
  }

  private synchronized void cancel() {
    closed = true;
    if (running != null) {
      running.cancel();
    }
  }

  /// Cancels a running compaction and waits for it.
  @Override
  public void close() {
    cancel();
    loop.close();
  }
}
