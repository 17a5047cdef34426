package dev.cairn.coprocessor.dag;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.coprocessor.codec.Pairs;
import dev.cairn.coprocessor.storage.KvCursor;
import dev.cairn.coprocessor.storage.KvSource;

/// Counts the bytes of the pairs that a request reads.
final class CountingSource implements KvSource {
  private final KvSource source;
  private long bytes;

  CountingSource(KvSource source) {
    this.source = source;
  }

  long bytes() {
    return bytes;
  }

  @Override
  public KvCursor open(KeyRange range, Order order, boolean keysOnly) {
    return new Cursor(source.open(range, order, keysOnly), keysOnly);
  }

  private final class Cursor implements KvCursor {
    private final KvCursor cursor;
    private final boolean keysOnly;

    Cursor(KvCursor cursor, boolean keysOnly) {
      this.cursor = cursor;
      this.keysOnly = keysOnly;
    }

    @Override
    public boolean next(int expected) {
      boolean found = cursor.next(expected);
      if (found) {
        bytes += cursor.key().length + (keysOnly ? 0L : cursor.value().length);
      }
      return found;
    }

    @Override
    public boolean tryReadInto(Pairs out, int pairsMax, int bytesMax) {
      long before = out.bytes();
      boolean moved = cursor.tryReadInto(out, pairsMax, bytesMax);
      bytes += out.bytes() - before;
      return moved;
    }

    @Override
    public byte[] key() {
      return cursor.key();
    }

    @Override
    public byte[] value() {
      return cursor.value();
    }

    @Override
    public long commitTs() {
      return cursor.commitTs();
    }

    @Override
    public void close() {
      cursor.close();
    }
  }
}
