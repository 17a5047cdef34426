package dev.cairn.sim.node;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Engine;
import dev.cairn.engine.PutListener;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.SstReader;
import dev.cairn.engine.SstWriter;
import dev.cairn.engine.WriteBatch;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.sim.runtime.SimProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One process's view of an in-memory engine. Accesses are yield points, where the process may
/// stall or die, and a flush takes as long as a sync of the machine's disk.
final class SimEngine implements Engine {
  private final MemoryEngine memory;
  private final SimProcess process;
  private final Mutant mutant;
  private final EngineStateMutant stateMutant;

  private final Consumer<Key> onIngest;

  /// @param onIngest receives a key of the files before they are ingested
  SimEngine(MemoryEngine memory, SimProcess process, Mutant mutant, Consumer<Key> onIngest) {
    this.onIngest = onIngest;
    this.memory = memory;
    this.process = process;
    this.mutant = mutant;
    this.stateMutant = new EngineStateMutant(memory);
  }

  @Override
  public byte @Nullable [] get(ColumnFamily family, byte[] key) {
    readDisk();
    return memory.get(family, key);
  }

  @Override
  public byte[] @Nullable [] getAll(ColumnFamily family, List<byte[]> keys) {
    readDisk();
    return memory.getAll(family, keys);
  }

  @Override
  public Cursor cursor(ColumnFamily family, KeyRange range) {
    readDisk();
    return memory.cursor(family, range);
  }

  private void readDisk() {
    process.yieldPoint();
    process.machine().disk().health().awaitReadable(process);
  }

  @Override
  public Reads cached() {
    return new SimCachedReads(memory, process);
  }

  @Override
  public Snapshot snapshot() {
    process.yieldPoint();
    return new SlowSnapshot(memory.snapshot(), process);
  }

  @Override
  public WriteBatch batch() {
    return memory.batch();
  }

  @Override
  public void write(WriteBatch batch) {
    process.yieldPoint();
    memory.write(batch);
    stateMutant.afterWrite(mutant);
    process.yieldPoint();
  }

  @Override
  public byte @Nullable [] getDurable(ColumnFamily family, byte[] key) {
    readDisk();
    return memory.getDurable(family, key);
  }

  @Override
  public void flush() {
    process.yieldPoint();
    if (mutant == Mutant.CHILD_BEFORE_DATA && Thread.currentThread().getName().contains("-flush")) {
      return;
    }
    sync("flush the engine");
    memory.flush();
    process.yieldPoint();
  }

  private void sync(String action) {
    if (!process.machine().disk().health().sync(process)) {
      throw new CairnException(
          ErrorCode.DISK_FAILED, "could not " + action + ": Input/output error");
    }
  }

  @Override
  public void onFlushed(Runnable listener) {
    memory.onFlushed(listener);
  }

  @Override
  public void onPut(ColumnFamily family, Supplier<PutListener> listeners) {
    memory.onPut(family, listeners);
  }

  @Override
  public void deleteFilesIn(ColumnFamily family, KeyRange range) {
    process.yieldPoint();
    memory.deleteFilesIn(family, range);
  }

  @Override
  public long approximateSize(ColumnFamily family, KeyRange range) {
    process.checkAlive();
    return memory.approximateSize(family, range);
  }

  @Override
  public List<byte[]> splitKeys(ColumnFamily family, KeyRange range, int parts) {
    process.checkAlive();
    return memory.splitKeys(family, range, parts);
  }

  @Override
  public SstWriter sstWriter(Path file) {
    process.yieldPoint();
    var writer = memory.sstWriter(file);
    return mutant == Mutant.SNAPSHOT_WITHOUT_TAIL ? new TruncatedSnapshotMutant(writer) : writer;
  }

  @Override
  public SstReader sstReader(Path file) {
    return memory.sstReader(file);
  }

  @Override
  public void ingest(ColumnFamily family, List<Path> files) {
    process.yieldPoint();
    try (var pairs = memory.sstReader(files.getFirst())) {
      if (pairs.next()) {
        onIngest.accept(Key.of(pairs.key()));
      }
    }
    memory.ingest(family, files);
    process.yieldPoint();
  }

  @Override
  public SortedMap<String, Long> statistics() {
    process.checkAlive();
    return memory.statistics();
  }

  @Override
  public void close() {
    process.checkAlive();
    memory.close();
  }
}
