package dev.cairn.sim.node;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.Invariant;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.PutListener;
import dev.cairn.mvcc.gc.GarbageIndex;
import dev.cairn.mvcc.read.LatestWriteCache;
import dev.cairn.mvcc.read.LatestWriteCacheLoader;
import dev.cairn.mvcc.read.LockedKeyFilter;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.store.region.DataKeys;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;

/// A store's in-memory indexes of its engine: each key's newest record, the locked keys, and the
/// ranges with garbage.
///
/// Create it before the store starts, as a real store does. A write batch that was filled before
/// the listeners were added and is written after the initial scan would be missed by both.
final class KeyIndexes {
  private final Engine engine;
  private final Mutant mutant;
  private final LatestWriteCache newest;
  private final LockedKeyFilter locked = new LockedKeyFilter(0);

  /// Small enough that the few keys of a run make it cut and join spans.
  private final GarbageIndex garbage = new GarbageIndex(2, 1_024);

  private final AtomicLong puts = new AtomicLong();

  /// Write records that the initial scan has found. Each later put checks one.
  private final Queue<byte[]> uncheckedRecords = new ArrayDeque<>();

  KeyIndexes(Engine engine, Clock clock, Mutant mutant) {
    this.engine = engine;
    this.mutant = mutant;
    this.newest = new LatestWriteCache(Timestamps.ofMillis(clock.wallMillis()), 0);
    var locks = locked.listeners(key -> Key.of(DataKeys.decode(key)));
    engine.onPut(ColumnFamily.WRITE, () -> lossyIf(Mutant.RECORDS_MISSED, this::addRecord));
    engine.onPut(ColumnFamily.LOCK, () -> lossyIf(Mutant.LOCKS_MISSED, locks.get()));
    engine.onPut(ColumnFamily.WRITE, () -> _ -> checkEarlierRecord());
    engine.onPut(ColumnFamily.WRITE, garbage.listeners(DataKeys::decode));
  }

  LockedKeyFilter locked() {
    return locked;
  }

  GarbageIndex garbage() {
    return garbage;
  }

  /// Starts the initial scan on `loop` and returns the index that it fills. Call it once.
  LatestWriteCache loadNewest(Loop loop) {
    PutListener earlier = mutant == Mutant.PAST_FORGOTTEN ? _ -> {} : this::addRecord;
    PutListener scan =
        key -> {
          earlier.comes(key);
          uncheckedRecords.add(DataKeys.decode(key));
        };
    new LatestWriteCacheLoader(engine, scan, newest, loop).start();
    return newest;
  }

  /// A client notices a missing record only if its transaction spans the restart, which is rare.
  private void checkEarlierRecord() {
    byte[] version = uncheckedRecords.poll();
    Invariant.check(
        version == null
            || version.length < Long.BYTES
            || !newest.hasNoWriteSince(StoredKeys.key(version), StoredKeys.timestamp(version)),
        "the newest-record index misses a write record from before the start");
  }

  private void addRecord(byte[] key) {
    newest.onWrite(DataKeys.decode(key));
  }

  /// Drops every other key if the store runs with the given mutation.
  private PutListener lossyIf(Mutant lossy, PutListener listener) {
    return mutant != lossy
        ? listener
        : new PutListener() {
          @Override
          public void comes(byte[] key) {
            if (puts.incrementAndGet() % 2 == 0) {
              listener.comes(key);
            }
          }

          @Override
          public void over() {
            listener.over();
          }
        };
  }
}
