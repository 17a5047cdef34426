package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.PutListener;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tracks which keys may have a lock in the engine. Most keys have none, and that lookup would cost
/// more than everything else a small commit does before it writes.
///
/// Time is divided into rounds. Each key records the round in which a lock on it was last written,
/// on leaders and followers alike. A periodic scan of all locks ([Scan]) records the keys it finds
/// again. A key last recorded before the scan's round therefore has no lock.
///
/// A lock is recorded before it becomes readable, so a round ends only when all its writes have
/// reached the engine; until then scans are ignored.
///
/// One per store; thread-safe.
public final class LockedKeyFilter {
  private final long bytesMax;

  /// Counts of in-flight puts that began in even and in odd rounds.
  private final List<AtomicLong> inFlight = List.of(new AtomicLong(), new AtomicLong());

  private volatile long round = 1;

  /// Keys last recorded in this round or earlier have no lock; 0 if unknown.
  private volatile long clearedRound;

  /// The last round in which any key was recorded.
  private final AtomicLong lastRecordedRound = new AtomicLong();

  private volatile boolean hasListeners;

  /// Stores rounds as its timestamps. Allocated on the first lock.
  private volatile @Nullable LatestTimestampTable lastLockedRound;

  /// Rules out no key until it has listeners and scans.
  ///
  /// @param bytesMax table size limit; about eight bytes per recently locked key
  public LockedKeyFilter(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Returns listeners for every put to the `lock` column family. Register them before any query.
  ///
  /// @param key converts an engine key to a stored key
  public Supplier<PutListener> listeners(Function<byte[], Key> key) {
    hasListeners = true;
    return () -> new LockPutListener(key, beginPut());
  }

  private AtomicLong beginPut() {
    while (true) {
      long now = round;
      var counter = inFlight(now);
      counter.incrementAndGet();
      if (round == now) {
        return counter;
      }
      counter.decrementAndGet();
    }
  }

  private AtomicLong inFlight(long forRound) {
    return inFlight.get((int) (forRound & 1));
  }

  private final class LockPutListener implements PutListener {
    private final Function<byte[], Key> toStoredKey;
    private final AtomicLong inFlightCount;

    LockPutListener(Function<byte[], Key> toStoredKey, AtomicLong inFlightCount) {
      this.toStoredKey = toStoredKey;
      this.inFlightCount = inFlightCount;
    }

    @Override
    public void comes(byte[] key) {
      recordLock(toStoredKey.apply(key));
    }

    @Override
    public void over() {
      inFlightCount.decrementAndGet();
    }
  }

  private void recordLock(Key key) {
    long now = round;
    var table = lastLockedRound;
    (table == null ? newTable() : table).add(key, now);
    if (lastRecordedRound.get() < now) {
      lastRecordedRound.accumulateAndGet(now, Math::max);
    }
  }

  private synchronized LatestTimestampTable newTable() {
    var table = lastLockedRound;
    if (table == null) {
      table = new LatestTimestampTable(bytesMax, 1);
      lastLockedRound = table;
    }
    return table;
  }

  /// Whether the engine may have a lock on the key. False means that none was readable during this
  /// call; it says nothing about earlier snapshots.
  public boolean mayBeLocked(Key key) {
    // Read before the table: a scan records its keys first and advances this afterwards.
    long threshold = clearedRound;
    if (threshold == 0) {
      return true;
    }
    var table = lastLockedRound;
    return table != null
        && lastRecordedRound.get() > threshold
        && table.upperBound(key) > threshold;
  }

  /// Like [#mayBeLocked], for any key of the store.
  public boolean mayHaveLocks() {
    long threshold = clearedRound;
    return threshold == 0 || lastRecordedRound.get() > threshold;
  }

  /// Begins a scan of all locks. Call it before reading the engine, and run one scan at a time.
  public Scan beginScan() {
    long now = round;
    return new Scan(hasListeners && inFlight(now - 1).get() == 0 ? now : 0);
  }

  /// A lock scan in progress.
  public final class Scan {
    private final long scanRound;

    private Scan(long scanRound) {
      this.scanRound = scanRound;
    }

    /// Records a lock found by the scan.
    public void onLock(Key key) {
      if (scanRound != 0) {
        recordLock(key);
      }
    }

    /// Marks the scan complete.
    public void finish() {
      if (scanRound != 0) {
        clearedRound = scanRound - 1;
        round = scanRound + 1;
      }
    }
  }
}
