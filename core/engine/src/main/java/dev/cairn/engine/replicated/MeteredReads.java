package dev.cairn.engine.replicated;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.PairBuffer;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import org.jspecify.annotations.Nullable;

/// Reports each key and value that leaves the engine to the memory of a request.
class MeteredReads implements Reads {
  private final Reads reads;
  private final RequestMemory memory;

  MeteredReads(Reads reads, RequestMemory memory) {
    this.reads = reads;
    this.memory = memory;
  }

  @Override
  public final byte @Nullable [] get(ColumnFamily family, byte[] key) {
    memory.beforeGet(key);
    byte[] value = reads.get(family, key);
    if (value != null) {
      memory.afterGet(key, value.length);
    }
    return value;
  }

  @Override
  public final Cursor cursor(ColumnFamily family, KeyRange range) {
    return new MeteredCursor(reads.cursor(family, range), memory);
  }

  @Override
  public final Cursor searchCursor(ColumnFamily family, KeyRange range) {
    return reads.cursor(family, range);
  }

  /// Closing it closes the snapshot.
  static final class OfSnapshot extends MeteredReads implements Snapshot {
    private final Snapshot snapshot;

    OfSnapshot(Snapshot snapshot, RequestMemory memory) {
      super(snapshot, memory);
      this.snapshot = snapshot;
    }

    @Override
    public void prepareBulkScan() {
      snapshot.prepareBulkScan();
    }

    @Override
    public void close() {
      snapshot.close();
    }
  }

  private static final class MeteredCursor implements Cursor {
    private final Cursor cursor;
    private final RequestMemory memory;

    /// Scans ask for one key several times, and get the same array.
    private boolean isKeyCounted;

    MeteredCursor(Cursor cursor, RequestMemory memory) {
      this.cursor = cursor;
      this.memory = memory;
    }

    private boolean onMove(boolean isValid) {
      isKeyCounted = false;
      memory.onMoves(1);
      return isValid;
    }

    @Override
    public boolean seekToFirst() {
      return onMove(cursor.seekToFirst());
    }

    @Override
    public boolean seekToLast() {
      return onMove(cursor.seekToLast());
    }

    @Override
    public boolean seek(byte[] key) {
      return onMove(cursor.seek(key));
    }

    @Override
    public boolean seekForPrevious(byte[] key) {
      return onMove(cursor.seekForPrevious(key));
    }

    @Override
    public boolean next() {
      return onMove(cursor.next());
    }

    @Override
    public boolean previous() {
      return onMove(cursor.previous());
    }

    @Override
    public boolean valid() {
      return cursor.valid();
    }

    @Override
    public byte[] key() {
      byte[] key = cursor.key();
      if (!isKeyCounted) {
        isKeyCounted = true;
        memory.onLoad(key.length);
      }
      return key;
    }

    @Override
    public byte[] value() {
      byte[] value = cursor.value();
      memory.onLoad(value.length);
      return value;
    }

    @Override
    public int valueLength() {
      return cursor.valueLength();
    }

    @Override
    public boolean readInto(PairBuffer out, int pairsMax, int bytesMax) {
      int before = out.usedBytes();
      int first = out.size();
      boolean isValid = cursor.readInto(out, pairsMax, bytesMax);
      memory.onMoves(out.size() - first - 1);
      memory.onLoad(out.usedBytes() - before);
      return onMove(isValid);
    }

    @Override
    public void close() {
      cursor.close();
    }
  }
}
