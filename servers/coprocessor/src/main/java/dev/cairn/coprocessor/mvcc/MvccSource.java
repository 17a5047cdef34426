package dev.cairn.coprocessor.mvcc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.Invariant;
import dev.cairn.coprocessor.codec.Pairs;
import dev.cairn.coprocessor.storage.KvCursor;
import dev.cairn.coprocessor.storage.KvSource;
import dev.cairn.engine.Snapshot;
import dev.cairn.mvcc.read.BatchScanner;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.mvcc.read.LatestWriteCache;
import dev.cairn.mvcc.read.MvccReadOptions;
import dev.cairn.mvcc.read.MvccReader;
import dev.cairn.mvcc.read.MvccScanner;
import dev.cairn.mvcc.read.PointGetter;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/// The versions of a snapshot that are visible to one request. Not thread-safe.
public final class MvccSource implements KvSource, AutoCloseable {
  private final Snapshot snapshot;
  private final NavigableMap<Key, Lock> memoryLocks;
  private final LatestWriteCache latestWrites;
  private final MvccReadOptions options;
  private final KeyspacePrefix keyspace;
  private final BatchScanner batches;
  private @Nullable PointGetter getter;
  private boolean getterReadsKeysOnly;
  private long pairsRead;
  private long bytesRead;

  /// @param memoryLocks the in-memory locks of all ranges, collected before `snapshot` was taken
  public MvccSource(
      Snapshot snapshot,
      NavigableMap<Key, Lock> memoryLocks,
      LatestWriteCache latestWrites,
      MvccReadOptions options,
      KeyspacePrefix keyspace) {
    this.snapshot = snapshot;
    this.memoryLocks = memoryLocks;
    this.latestWrites = latestWrites;
    this.options = options;
    this.keyspace = keyspace;
    this.batches = new BatchScanner(snapshot, memoryLocks, options);
  }

  @Override
  public KvCursor open(KeyRange range, Order order, boolean keysOnly) {
    var stored = keyspace.toStored(range);
    return range.end().equals(range.start().next())
        ? MvccCursor.ofKey(this, stored.start(), get(stored.start(), keysOnly))
        : new MvccCursor(this, stored, order, keysOnly);
  }

  private GetResult get(Key stored, boolean keysOnly) {
    if (getter == null || getterReadsKeysOnly != keysOnly) {
      close();
      getter = new PointGetter(snapshot, memoryLocks, latestWrites, options, keysOnly);
      getterReadsKeysOnly = keysOnly;
    }
    return getter.get(stored);
  }

  /// The number of pairs that the request has consumed.
  public long pairsRead() {
    return pairsRead;
  }

  public long bytesRead() {
    return bytesRead;
  }

  MvccScanner scanner(KeyRange stored, boolean keysOnly) {
    var locks = memoryLocks.tailMap(stored.start(), true);
    if (!stored.end().isEmpty()) {
      locks = locks.headMap(stored.end(), false);
    }
    return new MvccScanner(snapshot, stored, locks, latestWrites, options, keysOnly);
  }

  /// Adds at most `pairsMax` pairs to `out`, and counts them as consumed.
  BatchScanner.Progress readBatch(
      KeyRange stored, int pairsMax, boolean keysOnly, Pairs out, int bytesMax) {
    int pairsBefore = out.size();
    long bytesBefore = out.bytes();
    var progress = batches.read(stored, pairsMax, keysOnly, new PairSink(out, bytesMax, keyspace));
    pairsRead += out.size() - pairsBefore;
    bytesRead += out.bytes() - bytesBefore;
    return progress;
  }

  private record PairSink(Pairs out, int bytesMax, KeyspacePrefix keyspace)
      implements BatchScanner.Sink {
    @Override
    public void accept(
        byte[] bytes, int keyStart, int keyEnd, int valueStart, int valueEnd, long commitTs) {
      out.add(bytes, keyStart + keyspace.length(), keyEnd, valueStart, valueEnd, commitTs);
    }

    @Override
    public void accept(byte[] key, byte[] value, long commitTs) {
      out.add(keyspace.strip(key), value, commitTs);
    }

    @Override
    public boolean isFull() {
      return out.bytes() >= bytesMax;
    }
  }

  /// Counts a pair as consumed and returns its key as TiDB knows it.
  byte[] consume(Key stored, byte[] value) {
    byte[] key = keyspace.strip(StoredKeys.clientKey(stored));
    pairsRead++;
    bytesRead += key.length + value.length;
    return key;
  }

  /// The error for a value that was read from the lock of a committed transaction, when its commit
  /// ts is needed: the client has to resolve the lock first.
  KeyErrorException unresolvedLock(Key stored) {
    var lock = memoryLocks.get(stored);
    if (lock == null) {
      try (var reader = new MvccReader(snapshot)) {
        lock = Invariant.present(reader.loadLock(stored), "lock of an uncommitted value");
      }
    }
    return new KeyErrorException(stored, new GetResult.Locked(lock));
  }

  /// Does not close the snapshot.
  @Override
  public void close() {
    if (getter != null) {
      getter.close();
      getter = null;
    }
  }
}
