package dev.cairn.store.health;

import dev.cairn.base.env.BlockedCalls;
import dev.cairn.engine.Cursor;

/// Reports the blocked moves of a cursor.
record MonitoredCursor(Cursor delegate, BlockedCalls calls) implements Cursor {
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

  @Override
  public void close() {
    delegate.close();
  }
}
