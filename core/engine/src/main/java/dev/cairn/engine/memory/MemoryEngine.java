package dev.cairn.engine.memory;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Disk;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Engine;
import dev.cairn.engine.PutListener;
import dev.cairn.engine.PutListeners;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.SstReader;
import dev.cairn.engine.SstWriter;
import dev.cairn.engine.WriteBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An in-memory engine for tests and simulation. [#crash] keeps exactly the flushed and ingested
/// data, as a restart would. Deterministic: it has no threads, and flush listeners run on the
/// thread that writes or flushes.
///
/// SST files are written to the given disk.
public final class MemoryEngine implements Engine {
  private final Disk disk;
  private final MemoryOptions options;
  private final List<Runnable> flushListeners = new CopyOnWriteArrayList<>();
  private final PutListeners puts = new PutListeners();
  private final AtomicInteger openCursors = new AtomicInteger();
  private final Set<MemorySnapshot> snapshots = ConcurrentHashMap.newKeySet();
  private final Object writeLock = new Object();

  private volatile EngineState current;
  private volatile EngineState durable;
  private volatile boolean closed;
  private long unflushedBytes;

  /// Creates an empty engine.
  public MemoryEngine(Disk disk, MemoryOptions options) {
    this(disk, options, EngineState.EMPTY);
  }

  private MemoryEngine(Disk disk, MemoryOptions options, EngineState state) {
    this.disk = disk;
    this.options = options;
    this.current = state;
    this.durable = state;
  }

  /// Simulates a crash and restart: closes this engine, even with open cursors, and returns a new
  /// one that holds the durable data. After [#close], this reopens the engine.
  public MemoryEngine crash() {
    return crash(disk);
  }

  /// Like [#crash()], but the new engine keeps its files on `other`.
  public MemoryEngine crash(Disk other) {
    synchronized (writeLock) {
      closed = true;
      return new MemoryEngine(other, options, durable);
    }
  }

  @Override
  public byte @Nullable [] get(ColumnFamily family, byte[] key) {
    checkOpen();
    return copy(current.of(family).get(key));
  }

  @Override
  public Cursor cursor(ColumnFamily family, KeyRange range) {
    checkOpen();
    openCursors.incrementAndGet();
    return new MemoryCursor(current.of(family), range, openCursors::decrementAndGet);
  }

  @Override
  public Snapshot snapshot() {
    checkOpen();
    var snapshot = new MemorySnapshot(current, openCursors, snapshots::remove);
    snapshots.add(snapshot);
    return snapshot;
  }

  @Override
  public WriteBatch batch() {
    checkOpen();
    return new MemoryBatch(this);
  }

  @Override
  public void write(WriteBatch batch) {
    boolean flushed;
    synchronized (writeLock) {
      checkOpen();
      Invariant.check(
          batch instanceof MemoryBatch memoryBatch && memoryBatch.belongsTo(this),
          "the batch belongs to another engine");
      current = ((MemoryBatch) batch).applyTo(current);
      flushed = false;
      unflushedBytes += batch.sizeBytes();
      if (options.hasWal()) {
        durable = current;
      } else if (options.flushAfterBytes() > 0 && unflushedBytes >= options.flushAfterBytes()) {
        flushed = makeDurable();
      }
    }
    notifyIfFlushed(flushed);
  }

  @Override
  public byte @Nullable [] getDurable(ColumnFamily family, byte[] key) {
    checkOpen();
    return copy(durable.of(family).get(key));
  }

  @Override
  public void flush() {
    boolean flushed;
    synchronized (writeLock) {
      checkOpen();
      flushed = makeDurable();
    }
    notifyIfFlushed(flushed);
  }

  @Override
  public void onFlushed(Runnable listener) {
    flushListeners.add(listener);
  }

  @Override
  public void onPut(ColumnFamily family, Supplier<PutListener> listeners) {
    puts.add(family, listeners);
  }

  PutListeners puts() {
    return puts;
  }

  /// Treats every flushed pair as a file of its own. As in RocksDB, the pairs also disappear from
  /// open snapshots, but not from open cursors, and unflushed writes stay.
  @Override
  public void deleteFilesIn(ColumnFamily family, KeyRange range) {
    synchronized (writeLock) {
      checkOpen();
      Tree flushed = durable.of(family);
      var dropped = new ArrayList<byte[]>();
      try (var cursor = new MemoryCursor(flushed, range, () -> {})) {
        for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
          byte[] newest = current.of(family).get(cursor.key());
          if (newest == null || Arrays.equals(newest, cursor.value())) {
            dropped.add(cursor.key());
          }
        }
      }
      durable = durable.with(family, flushed.deleteRange(range.start().bytes(), endOf(range)));
      current = current.without(family, dropped);
      snapshots.forEach(snapshot -> snapshot.drop(family, dropped));
    }
  }

  @Override
  public long approximateSize(ColumnFamily family, KeyRange range) {
    checkOpen();
    Tree tree = current.of(family);
    byte[] end = endOf(range);
    long before = tree.bytesBefore(range.start().bytes());
    return (end == null ? tree.bytes() : tree.bytesBefore(end)) - before;
  }

  /// A digest of the range's contents in O(log n), for comparing replicas.
  public long digest(ColumnFamily family, KeyRange range) {
    checkOpen();
    return current.of(family).within(range.start().bytes(), endOf(range)).digest();
  }

  @Override
  public List<byte[]> splitKeys(ColumnFamily family, KeyRange range, int parts) {
    checkOpen();
    Tree tree = current.of(family);
    byte[] end = endOf(range);
    long before = tree.bytesBefore(range.start().bytes());
    long total = (end == null ? tree.bytes() : tree.bytesBefore(end)) - before;
    Tree.Pair last = tree.ceiling(range.start().bytes());
    var splitKeys = new ArrayList<byte[]>();
    for (int part = 1; part < parts && last != null; part++) {
      Tree.Pair splitPair = tree.afterBytes(before + Math.round((double) total * part / parts));
      if (splitPair == null || !range.contains(Key.of(splitPair.key))) {
        break;
      }
      if (Key.of(splitPair.key).compareTo(Key.of(last.key)) > 0) {
        splitKeys.add(splitPair.key.clone());
        last = splitPair;
      }
    }
    return splitKeys;
  }

  @Override
  public SstWriter sstWriter(Path file) {
    checkOpen();
    return new MemorySstWriter(disk, file);
  }

  @Override
  public SstReader sstReader(Path file) {
    return new MemorySstReader(read(disk, file));
  }

  @Override
  public void ingest(ColumnFamily family, List<Path> files) {
    var pairs = new ArrayList<Tree.Pair>();
    files.forEach(file -> pairs.addAll(read(disk, file)));
    var putListeners = puts.begin();
    pairs.forEach(pair -> putListeners.tell(family, pair.key));
    synchronized (writeLock) {
      checkOpen();
      current = current.with(family, merged(current.of(family), pairs));
      durable = durable.with(family, merged(durable.of(family), pairs));
    }
    putListeners.over();
    for (Path file : files) {
      try {
        disk.delete(file);
      } catch (IOException e) {
        throw DiskFailures.of("delete " + file + " after ingesting it", e);
      }
    }
  }

  @Override
  public SortedMap<String, Long> statistics() {
    checkOpen();
    EngineState now = current;
    var statistics = new TreeMap<String, Long>();
    statistics.put("memtable_bytes", now.bytes());
    statistics.put("snapshots_and_cursors", (long) openCursors.get());
    for (ColumnFamily family : ColumnFamily.values()) {
      statistics.put("estimated_keys." + family.familyName(), now.of(family).count());
    }
    return statistics;
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    int open = openCursors.get();
    Invariant.check(open == 0, () -> "engine closed with " + open + " open cursors or snapshots");
    flush();
    closed = true;
  }

  /// The end key of the range, or null if it is unbounded.
  static byte @Nullable [] endOf(KeyRange range) {
    return range.end().isEmpty() ? null : range.end().bytes();
  }

  /// Returns whether there were unflushed writes.
  private boolean makeDurable() {
    boolean hadUnflushed = unflushedBytes > 0;
    durable = current;
    unflushedBytes = 0;
    return hadUnflushed;
  }

  private void notifyIfFlushed(boolean flushed) {
    if (flushed) {
      flushListeners.forEach(Runnable::run);
    }
  }

  private void checkOpen() {
    Invariant.check(!closed, "the engine is closed");
  }

  private static List<Tree.Pair> read(Disk disk, Path file) {
    try {
      return SortedFile.read(disk, file);
    } catch (IOException e) {
      throw DiskFailures.of("read " + file, e);
    }
  }

  private static Tree merged(Tree tree, List<Tree.Pair> pairs) {
    Tree merged = tree;
    for (Tree.Pair pair : pairs) {
      merged = merged.put(pair.key, pair.value);
    }
    return merged;
  }

  private static byte @Nullable [] copy(byte @Nullable [] value) {
    return value == null ? null : value.clone();
  }
}
