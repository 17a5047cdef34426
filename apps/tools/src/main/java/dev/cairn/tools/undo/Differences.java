package dev.cairn.tools.undo;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import com.google.protobuf.ByteString;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Merges two sequences of pairs in key order, and returns the keys in which they differ.
final class Differences extends AbstractIterator<Difference> {
  private final PeekingIterator<Pair> atStart;
  private final PeekingIterator<Pair> wanted;

  Differences(Iterator<Pair> atStart, Iterator<Pair> wanted) {
    this.atStart = Iterators.peekingIterator(atStart);
    this.wanted = Iterators.peekingIterator(wanted);
  }

  @Override
  protected @Nullable Difference computeNext() {
    while (atStart.hasNext() || wanted.hasNext()) {
      int order = !atStart.hasNext() ? 1 : !wanted.hasNext() ? -1 : compareKeys();
      if (order < 0) {
        var added = atStart.next();
        return new Difference(added.key(), added, null);
      }
      var earlier = wanted.next();
      var later = order == 0 ? atStart.next() : null;
      if (!earlier.equals(later)) {
        return new Difference(earlier.key(), later, earlier);
      }
    }
    return endOfData();
  }

  private int compareKeys() {
    return ByteString.unsignedLexicographicalComparator()
        .compare(atStart.peek().key(), wanted.peek().key());
  }
}
