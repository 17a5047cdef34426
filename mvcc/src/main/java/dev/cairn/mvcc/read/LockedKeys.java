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
/// on leaders and followers alike. A periodic scan of all locks ([Look]) records the keys it finds
/// again. A key last recorded before the scan's round therefore has no lock.
///
/// A lock is recorded before it becomes readable, so a round ends only when all its writes have
/// reached the engine; until then scans are ignored.
///
/// One per store; thread-safe.
public final class LockedKeys {
  private final long bytesMax;

  /// Counts of in-flight puts that began in even and in odd rounds.
  private final List<AtomicLong> underWay = List.of(new AtomicLong(), new AtomicLong());

  private volatile long round = 1;

  /// Keys last recorded in this round or earlier have no lock; 0 if unknown.
  private volatile long cleared;

  private volatile boolean hears;

  /// Stores rounds as its timestamps. Allocated on the first lock.
  private volatile @Nullable LatestTimestamps noted;

  /// Rules out no key until it has listeners and scans.
  ///
  /// @param bytesMax table size limit; about eight bytes per recently locked key
  public LockedKeys(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Returns listeners for every put to the `lock` column family. Register them before any query.
  ///
  /// @param key converts an engine key to a stored key
  public Supplier<PutListener> listeners(Function<byte[], Key> key) {
    hears = true;
    return () -> new Puts(key, enter());
  }

  private AtomicLong enter() {
    while (true) {
      long now = round;
      var those = underWay(now);
      those.incrementAndGet();
      if (round == now) {
        return those;
      }
      those.decrementAndGet();
    }
  }

  private AtomicLong underWay(long of) {
    return underWay.get((int) (of & 1));
  }

  private final class Puts implements PutListener {
    private final Function<byte[], Key> meaning;
    private final AtomicLong among;

    Puts(Function<byte[], Key> meaning, AtomicLong among) {
      this.meaning = meaning;
      this.among = among;
    }

    @Override
    public void comes(byte[] key) {
      note(meaning.apply(key));
    }

    @Override
    public void over() {
      among.decrementAndGet();
    }
  }

  private void note(Key key) {
    var table = noted;
    (table == null ? newTable() : table).add(key, round);
  }

  private synchronized LatestTimestamps newTable() {
    var table = noted;
    if (table == null) {
      table = new LatestTimestamps(bytesMax, 1);
      noted = table;
    }
    return table;
  }

  /// Whether the engine may have a lock on the key. False means that none was readable during this
  /// call; it says nothing about earlier snapshots.
  public boolean mayBe(Key key) {
    // Read before the table: a scan records its keys first and advances this afterwards.
    long over = cleared;
    if (over == 0) {
      return true;
    }
    var table = noted;
    return table != null && table.of(key) > over;
  }

  /// Begins a scan of all locks. Call it before reading the engine, and run one scan at a time.
  public Look look() {
    long now = round;
    return new Look(hears && underWay(now - 1).get() == 0 ? now : 0);
  }

  /// A lock scan in progress.
  public final class Look {
    private final long during;

    private Look(long during) {
      this.during = during;
    }

    /// Records a lock found by the scan.
    public void finds(Key key) {
      if (during != 0) {
        note(key);
      }
    }

    /// Marks the scan complete.
    public void end() {
      if (during != 0) {
        cleared = during - 1;
        round = during + 1;
      }
    }
  }
}
