package dev.cairn.tools.undo;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import com.google.protobuf.ByteString;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Merges two sequences of pairs in key order, and returns each key once.
final class KeyJoin extends AbstractIterator<KeyJoin.Row> {
  private final PeekingIterator<Pair> left;
  private final PeekingIterator<Pair> right;

  /// A key with its pair on each side; null for a side that lacks it.
  record Row(ByteString key, @Nullable Pair left, @Nullable Pair right) {}

  KeyJoin(Iterator<Pair> left, Iterator<Pair> right) {
    this.left = Iterators.peekingIterator(left);
    this.right = Iterators.peekingIterator(right);
  }

  @Override
  protected @Nullable Row computeNext() {
    if (!left.hasNext() && !right.hasNext()) {
      return endOfData();
    }
    int order = !left.hasNext() ? 1 : !right.hasNext() ? -1 : compareKeys();
    var key = (order <= 0 ? left : right).peek().key();
    return new Row(key, order <= 0 ? left.next() : null, order >= 0 ? right.next() : null);
  }

  private int compareKeys() {
    return ByteString.unsignedLexicographicalComparator()
        .compare(left.peek().key(), right.peek().key());
  }
}
