package dev.cairn.base.bytes;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.ToLongFunction;

/// Groups a sequence lazily into lists that are limited in items and in bytes.
///
/// @param <T> the type of the items
public final class Batches<T> implements Iterator<List<T>> {
  private static final int ITEMS_MAX = 1_024;

  /// A batch exceeds this by less than one item.
  private static final long BYTES_MAX = 1 << 20;

  private final Iterator<T> items;
  private final ToLongFunction<T> size;

  private Batches(Iterator<T> items, ToLongFunction<T> size) {
    this.items = items;
    this.size = size;
  }

  /// For one iteration. No batch is empty.
  public static <T> Iterable<List<T>> of(Iterator<T> items, ToLongFunction<T> size) {
    return () -> new Batches<>(items, size);
  }

  @Override
  public boolean hasNext() {
    return items.hasNext();
  }

  @Override
  public List<T> next() {
    if (!hasNext()) {
      throw new NoSuchElementException("the items have ended");
    }
    var batch = new ArrayList<T>();
    for (long bytes = 0; batch.size() < ITEMS_MAX && bytes < BYTES_MAX && items.hasNext(); ) {
      var item = items.next();
      batch.add(item);
      bytes += size.applyAsLong(item);
    }
    return batch;
  }
}
