package dev.cairn.store.region;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.PairBuffer;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads an engine by client keys, adding and removing the prefix of [DataKeys].
public final class DataReads implements Reads {
  private final Reads reads;

  /// Wraps an engine or a snapshot.
  public DataReads(Reads reads) {
    this.reads = reads;
  }

  @Override
  public byte @Nullable [] get(ColumnFamily family, byte[] key) {
    return reads.get(family, DataKeys.encode(key));
  }

  @Override
  public byte[] @Nullable [] getAll(ColumnFamily family, List<byte[]> keys) {
    var encoded = new ArrayList<byte[]>(keys.size());
    for (byte[] key : keys) {
      encoded.add(DataKeys.encode(key));
    }
    return reads.getAll(family, encoded);
  }

  @Override
  public Cursor cursor(ColumnFamily family, KeyRange range) {
    return new DataCursor(reads.cursor(family, DataKeys.encode(range)));
  }

  /// Wraps a snapshot. Closing the result closes the snapshot.
  public static Snapshot snapshot(Snapshot snapshot) {
    return new DataSnapshot(snapshot);
  }

  private record DataSnapshot(Snapshot snapshot, DataReads reads) implements Snapshot {
    DataSnapshot(Snapshot snapshot) {
      this(snapshot, new DataReads(snapshot));
    }

    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
      return reads.get(family, key);
    }

    @Override
    public byte[] @Nullable [] getAll(ColumnFamily family, List<byte[]> keys) {
      return reads.getAll(family, keys);
    }

    @Override
    public Cursor cursor(ColumnFamily family, KeyRange range) {
      return reads.cursor(family, range);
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

  private static final class DataCursor implements Cursor {
    private final Cursor cursor;

    /// The current key, decoded lazily and cached because MVCC scans read it several times.
    private byte @Nullable [] key;

    DataCursor(Cursor cursor) {
      this.cursor = cursor;
    }

    private boolean onMove(boolean isValid) {
      key = null;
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
    public boolean seek(byte[] to) {
      return onMove(cursor.seek(DataKeys.encode(to)));
    }

    @Override
    public boolean seekForPrevious(byte[] to) {
      return onMove(cursor.seekForPrevious(DataKeys.encode(to)));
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
      byte[] cached = key;
      if (cached == null) {
        cached = DataKeys.decode(cursor.key());
        key = cached;
      }
      return cached;
    }

    @Override
    public byte[] value() {
      return cursor.value();
    }

    @Override
    public int valueLength() {
      return cursor.valueLength();
    }

    @Override
    public boolean readInto(PairBuffer out, int pairsMax, int bytesMax) {
      int first = out.size();
      boolean isValid = cursor.readInto(out, pairsMax, bytesMax);
      out.dropKeyPrefix(first, 1);
      return onMove(isValid);
    }

    @Override
    public void close() {
      cursor.close();
    }
  }
}
