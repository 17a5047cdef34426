package dev.cairn.server.recovery;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import dev.cairn.net.recovery.StoreSurvey;
import dev.cairn.store.command.ApplyWrites;
import dev.cairn.store.command.LogEntryCodec;
import dev.cairn.store.command.WriteCodec;
import dev.cairn.store.region.DataReads;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Finds the highest timestamp, the safe points and the keyspaces in a store's data. Raw pairs have
/// no timestamp in any API version. Not thread-safe.
final class DataScan {
  private static final long READ_BATCH_BYTES = 1L << 20;
  private static final int KEYSPACE_MASK = 0xff_ffff;
  private static final int RAW_MODE = 'r';
  private static final int TXN_MODE = 'x';

  private final boolean hasKeyspaces;
  private final BooleanSupplier isCancelled;
  private final Set<Integer> keyspaces = new TreeSet<>();
  private GcSafePoints safePoints = GcSafePoints.NONE;
  private long highestTimestamp;

  DataScan(boolean hasKeyspaces, BooleanSupplier isCancelled) {
    this.hasKeyspaces = hasKeyspaces;
    this.isCancelled = isCancelled;
  }

  long highestTimestamp() {
    return highestTimestamp;
  }

  GcSafePoints safePoints() {
    return safePoints;
  }

  Set<Integer> keyspaces() {
    return keyspaces;
  }

  /// Scans the entries after `applied`. The engine has no WAL, so after a crash the newest writes
  /// are only there.
  void scanLog(RaftLog log, long region, long applied) {
    long next = Math.max(applied, log.truncatedIndex(region)) + 1;
    long end = log.lastIndex(region) + 1;
    while (next < end) {
      for (var entry : log.entries(region, next, end, READ_BATCH_BYTES)) {
        if (LogEntryCodec.isWrites(entry.data())
            && LogEntryCodec.decode(entry.data()) instanceof LogEntryCodec.Decoded.Writes batch) {
          batch.writes().forEach(this::addWrite);
        }
        next = entry.index() + 1;
      }
    }
  }

  private void addWrite(ByteBuffer write) {
    var points = WriteCodec.gcSafePoints(write);
    if (points != null) {
      addSafePoints(points);
    }
    if (WriteCodec.flashback(write) != null) {
      return;
    }
    for (var mutation : ApplyWrites.changes(write, new WriteOutcome.Swapped(true, null))) {
      if (mutation instanceof Mutation.Put(var family, var key, var value)) {
        addKeyspace(key);
        addRecord(family, key, () -> value);
      }
    }
  }

  /// Reads every lock and write record of `range`, and one key of each keyspace.
  void scanEngine(Reads engine, KeyRange range) {
    var data = new DataReads(engine);
    for (var family : List.of(ColumnFamily.LOCK, ColumnFamily.WRITE)) {
      try (var cursor = data.cursor(family, range)) {
        for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
          addKeyspace(cursor.key());
          addRecord(family, cursor.key(), cursor::value);
        }
      }
    }
    if (hasKeyspaces) {
      try (var cursor = data.cursor(ColumnFamily.DEFAULT, range)) {
        boolean more = cursor.seekToFirst();
        while (more) {
          byte[] key = cursor.key();
          more = addKeyspace(key) ? cursor.seek(bound(prefix(key) + 1).bytes()) : cursor.next();
        }
      }
    }
  }

  /// A client's first use of a keyspace splits Regions at its bounds, even if it writes nothing.
  void addRange(KeyRange range) {
    byte[] start = range.start().bytes();
    if (start.length >= Integer.BYTES
        && !range.end().isEmpty()
        && range.end().compareTo(bound(prefix(start) + 1)) <= 0) {
      addKeyspace(start);
    }
  }

  void addSafePoints(GcSafePoints points) {
    safePoints = safePoints.merge(points);
    addTimestamp(points.max());
  }

  /// Ignores the values that stand for the latest version.
  void addTimestamp(long timestamp) {
    if (isNewHighest(timestamp)) {
      highestTimestamp = timestamp;
    }
  }

  private boolean isNewHighest(long timestamp) {
    return timestamp > highestTimestamp && timestamp <= StoreSurvey.NUMBER_MAX;
  }

  private void addRecord(ColumnFamily family, byte[] key, Supplier<byte[]> value) {
    if (isCancelled.getAsBoolean()) {
      throw new CancellationException("the store is stopping");
    }
    try {
      if (family == ColumnFamily.LOCK && MemComparable.isEncoded(key)) {
        var lock = Lock.decode(Key.of(key), value.get());
        addLock(lock);
        lock.holders().forEach(this::addLock);
      } else if (family == ColumnFamily.WRITE
          && MemComparable.isEncoded(key, key.length - Long.BYTES)
          && isNewHighest(StoredKeys.timestamp(key))) {
        var _ = WriteRecord.decode(key, value.get());
        addTimestamp(StoredKeys.timestamp(key));
      }
    } catch (RecordException _) {
      // A raw client may store any pair in these column families.
    }
  }

  private void addLock(Lock lock) {
    addTimestamp(lock.startTs());
    addTimestamp(lock.forUpdateTs());
    addTimestamp(lock.minCommitTs());
    lock.rollbacks().forEach(this::addTimestamp);
  }

  /// Returns whether the key is in a keyspace.
  private boolean addKeyspace(byte[] key) {
    boolean isInKeyspace =
        hasKeyspaces && key.length >= Integer.BYTES && (key[0] == RAW_MODE || key[0] == TXN_MODE);
    if (isInKeyspace) {
      keyspaces.add(prefix(key) & KEYSPACE_MASK);
    }
    return isInKeyspace;
  }

  private static int prefix(byte[] key) {
    return ByteBuffer.wrap(key).getInt();
  }

  private static Key bound(int prefix) {
    return Key.of(MemComparable.encode(ByteBuffer.allocate(Integer.BYTES).putInt(prefix).array()));
  }
}
