package dev.cairn.pd.feature.history;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.base.history.HistoryBreak.Cause;
import dev.cairn.base.history.HistoryBreak.Ending;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// Limits the size of the record of breaks. It only ever widens a break, so a reader may fail
/// without need, but never misses one.
final class BreakMerger {
  /// This many of the newest breaks stay as they are, and about as many older ones remain.
  static final int EXACT_MAX = 512;

  private static final int BOUND_BYTES_MAX = 256;

  private BreakMerger() {}

  record Result(List<HistoryBreak> removed, List<HistoryBreak> added) {}

  /// What breaks must have in common to be merged.
  private record Kind(Cause cause, long loggedBy, boolean isAfterLog) {
    static final Comparator<Kind> ORDER =
        Comparator.comparing(Kind::cause)
            .thenComparingLong(Kind::loggedBy)
            .thenComparing(Kind::isAfterLog);

    static Kind of(HistoryBreak one, long logCheckpoint) {
      return new Kind(one.cause(), one.loggedBy(), one.isAfter(logCheckpoint));
    }

    /// The log backup has yet to copy the exact range.
    boolean isAwaited() {
      return cause == Cause.RANGE_DESTRUCTION && loggedBy == 0 && isAfterLog;
    }
  }

  /// Merges the neighbours with the longest common prefix, which are usually parts of one load.
  ///
  /// @param newestFirst all breaks
  static Result shorten(List<HistoryBreak> newestFirst, long logCheckpoint) {
    var old =
        newestFirst.stream()
            .filter(one -> !one.isOpen())
            .skip(EXACT_MAX)
            .filter(one -> !Kind.of(one, logCheckpoint).isAwaited())
            .sorted(
                Comparator.comparing((HistoryBreak one) -> Kind.of(one, logCheckpoint), Kind.ORDER)
                    .thenComparing(one -> one.range().start()))
            .toList();
    var joinsPrevious = new boolean[old.size()];
    IntStream.range(1, old.size())
        .filter(
            i -> Kind.of(old.get(i - 1), logCheckpoint).equals(Kind.of(old.get(i), logCheckpoint)))
        .boxed()
        .sorted(Comparator.comparingInt(i -> -commonPrefix(old.get(i - 1), old.get(i))))
        .limit(Math.max(0, old.size() - EXACT_MAX))
        .forEach(i -> joinsPrevious[i] = true);
    var removed = new ArrayList<HistoryBreak>();
    var added = new ArrayList<HistoryBreak>();
    for (int i = 1; i < old.size(); i++) {
      if (joinsPrevious[i]) {
        added.add(merge(joinsPrevious[i - 1] ? added.removeLast() : old.get(i - 1), old.get(i)));
        removed.add(old.get(i));
      }
    }
    return new Result(removed, added);
  }

  private static int commonPrefix(HistoryBreak one, HistoryBreak other) {
    int length = Arrays.mismatch(one.range().start().bytes(), other.range().start().bytes());
    return length < 0 ? Integer.MAX_VALUE : length;
  }

  private static HistoryBreak merge(HistoryBreak one, HistoryBreak other) {
    return new HistoryBreak(
        one.id(),
        one.cause(),
        one.range().span(other.range()),
        Math.min(one.commitTs(), other.commitTs()),
        Math.max(one.endTs(), other.endTs()),
        Ending.MERGED,
        one.loggedBy());
  }

  /// Rounds long bounds outwards, except those that a log backup may have to copy.
  static HistoryBreak withShortBounds(HistoryBreak one) {
    if (one.cause() == Cause.RANGE_DESTRUCTION) {
      return one;
    }
    byte[] start = one.range().start().bytes();
    var range =
        new KeyRange(
            Key.of(Arrays.copyOf(start, Math.min(start.length, BOUND_BYTES_MAX))),
            roundUp(one.range().end()));
    return new HistoryBreak(
        one.id(), one.cause(), range, one.commitTs(), one.endTs(), one.ending(), one.loggedBy());
  }

  private static Key roundUp(Key end) {
    if (end.length() <= BOUND_BYTES_MAX) {
      return end;
    }
    for (int length = BOUND_BYTES_MAX; length > 0; length--) {
      byte[] prefix = Arrays.copyOf(end.bytes(), length);
      if (++prefix[length - 1] != 0) {
        return Key.of(prefix);
      }
    }
    return Key.EMPTY;
  }
}
