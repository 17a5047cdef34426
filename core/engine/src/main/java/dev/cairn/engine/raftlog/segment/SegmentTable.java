package dev.cairn.engine.raftlog.segment;

import dev.cairn.base.error.Invariant;
import java.util.ArrayList;
import java.util.List;

/// The log's segments, oldest first and numbered without gaps. Any thread may read; changes require
/// the write lock.
final class SegmentTable {
  private volatile List<Segment> segments = List.of();

  List<Segment> all() {
    return segments;
  }

  int count() {
    return segments.size();
  }

  Segment oldest() {
    return segments.getFirst();
  }

  Segment newest() {
    return segments.getLast();
  }

  Segment get(int number) {
    List<Segment> current = segments;
    int at = current.isEmpty() ? -1 : number - current.getFirst().number();
    Invariant.check(
        at >= 0 && at < current.size(),
        () -> "the Raft log's index points to segment " + number + ", which does not exist");
    return current.get(at);
  }

  void add(Segment segment) {
    var updated = new ArrayList<>(segments);
    Invariant.check(
        updated.isEmpty() || updated.getLast().number() + 1 == segment.number(),
        () -> segment.path() + " is out of order");
    updated.add(segment);
    segments = List.copyOf(updated);
  }

  void removeOldest() {
    List<Segment> current = segments;
    segments = List.copyOf(current.subList(1, current.size()));
  }
}
