package dev.cairn.store.health;

import dev.cairn.base.bytes.PairBuffer;
import dev.cairn.base.env.BlockedCalls;
import dev.cairn.engine.Cursor;

/// Reports the blocked moves of a cursor.
record MonitoredCursor(Cursor delegate, BlockedCalls calls) implements Cursor {
  private static final int STEP_BYTES = 16 << 10;

  @Override
  public boolean seekToFirst() {
    try (var _ = calls.enter()) {
      return delegate.seekToFirst();
    }
  }

  @Override
  public boolean seekToLast() {
    try (var _ = calls.enter()) {
      return delegate.seekToLast();
    }
  }

  @Override
  public boolean seek(byte[] key) {
    try (var _ = calls.enter()) {
      return delegate.seek(key);
    }
  }

  @Override
  public boolean seekForPrevious(byte[] key) {
    try (var _ = calls.enter()) {
      return delegate.seekForPrevious(key);
    }
  }

  @Override
  public boolean next() {
    try (var _ = calls.enter()) {
      return delegate.next();
    }
  }

  @Override
  public boolean previous() {
    try (var _ = calls.enter()) {
      return delegate.previous();
    }
  }

  @Override
  public boolean valid() {
    return delegate.valid();
  }

  @Override
  public byte[] key() {
    return delegate.key();
  }

  @Override
  public byte[] value() {
    return delegate.value();
  }

  @Override
  public int valueLength() {
    return delegate.valueLength();
  }

  /// A few blocks at a time, so that a large batch does not look like one slow read.
  @Override
  public boolean readInto(PairBuffer out, int pairsMax, int bytesMax) {
    do {
      try (var _ = calls.enter()) {
        if (!delegate.readInto(out, pairsMax, Math.min(bytesMax, out.usedBytes() + STEP_BYTES))) {
          return false;
        }
      }
      if (out.size() >= pairsMax || out.usedBytes() >= bytesMax) {
        return true;
      }
    } while (next());
    return false;
  }

  @Override
  public void close() {
    delegate.close();
  }
}
