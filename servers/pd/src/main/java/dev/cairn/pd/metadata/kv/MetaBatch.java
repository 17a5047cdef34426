package dev.cairn.pd.metadata.kv;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.Engine;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An atomic batch of [MetaStore] changes. The last change to a key wins. Not thread-safe.
public final class MetaBatch {

  /// A null value deletes its key.
  private final TreeMap<Key, byte @Nullable []> changes = new TreeMap<>();

  public MetaBatch put(Key key, byte[] value) {
    return add(key, value);
  }

  /// Puts a number encoded by [MetaNumberCodec].
  public MetaBatch put(Key key, long number) {
    return put(key, MetaNumberCodec.encode(number));
  }

  public MetaBatch delete(Key key) {
    return add(key, null);
  }

  /// No member could apply a committed entry with a key that the engine refuses.
  private MetaBatch add(Key key, byte @Nullable [] value) {
    if (key.length() > Engine.KEY_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a name or id is too long: its key in PD's metadata would have %d bytes, but the limit is %d"
              .formatted(key.length(), Engine.KEY_BYTES_MAX));
    }
    changes.put(key, value);
    return this;
  }

  public boolean isEmpty() {
    return changes.isEmpty();
  }

  /// Calls `put` or `delete` for every change, in key order.
  public void forEach(BiConsumer<Key, byte[]> put, Consumer<Key> delete) {
    changes.forEach((key, value) -> {
      if (value == null) {
        delete.accept(key);
      } else {
        put.accept(key, value);
      }
    });
  }
}
