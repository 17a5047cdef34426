package dev.cairn.engine.memory;

import dev.cairn.engine.SstReader;
import java.util.List;

/// Iterates over the pairs of a [SortedFile]. Not thread-safe.
final class MemorySstReader implements SstReader {
  private final List<Tree.Pair> pairs;
  private int index = -1;

  MemorySstReader(List<Tree.Pair> pairs) {
    this.pairs = pairs;
  }

  @Override
  public boolean next() {
    return ++index < pairs.size();
  }

  @Override
  public byte[] key() {
    return pairs.get(index).key;
  }

  @Override
  public byte[] value() {
    return pairs.get(index).value;
  }

  @Override
  public void close() {}
}
