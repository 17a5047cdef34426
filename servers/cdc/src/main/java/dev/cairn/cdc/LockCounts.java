package dev.cairn.cdc;

import dev.cairn.base.tso.Timestamps;
import java.util.ArrayList;
import java.util.List;

/// Counts the locks of a subscription's range by start ts, in constant memory.
///
/// Each transaction has a counter of its own while there are few. A further one shares that of its
/// neighbour, which then stands for a span of start ts. So [#oldest] may be early, but never late.
///
/// Not thread-safe.
final class LockCounts {
  static final int SPANS_MAX = 16;

  /// Disjoint and ascending.
  private final List<Span> spans = new ArrayList<>();

  private boolean isComplete;

  private static final class Span {
    long firstTs;
    long lastTs;
    long locks;

    Span(long startTs) {
      this.firstTs = startTs;
      this.lastTs = startTs;
    }
  }

  void add(long startTs) {
    change(startTs, 1);
  }

  /// Before [#complete], a lock may be removed before it is added.
  void remove(long startTs) {
    change(startTs, -1);
  }

  private void change(long startTs, int locks) {
    var span = spanOf(startTs);
    span.locks += locks;
    // Until then, one transaction's removal can cancel out the lock of another.
    if (span.locks == 0 && (isComplete || span.firstTs == span.lastTs)) {
      spans.remove(span);
    }
  }

  private Span spanOf(long startTs) {
    int next = spans.size();
    while (next > 0 && Timestamps.isAfter(spans.get(next - 1).firstTs, startTs)) {
      next--;
    }
    if (next > 0 && !Timestamps.isAfter(startTs, spans.get(next - 1).lastTs)) {
      return spans.get(next - 1);
    }
    if (spans.size() < SPANS_MAX) {
      spans.add(next, new Span(startTs));
      return spans.get(next);
    }
    if (next == 0) {
      spans.getFirst().firstTs = startTs;
      return spans.getFirst();
    }
    spans.get(next - 1).lastTs = startTs;
    return spans.get(next - 1);
  }

  /// Called once the locks that existed at the start have been added.
  void complete() {
    isComplete = true;
    spans.removeIf(span -> span.locks == 0);
  }

  /// No lock has an earlier start ts; [Timestamps#MAX] if there is none. Valid after [#complete].
  long oldest() {
    return spans.isEmpty() ? Timestamps.MAX : spans.getFirst().firstTs;
  }
}
