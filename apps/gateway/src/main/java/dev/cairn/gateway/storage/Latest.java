package dev.cairn.gateway.storage;

import dev.cairn.gateway.mapping.Reading;
import java.util.List;
import java.util.stream.Stream;

/// The latest value of one series.
///
/// @param ids the last readings with this time. Of those the later arrival wins, unless it is a
///   redelivery.
record Latest(Reading.Value value, long nanos, List<Long> ids) {
  private static final int IDS_MAX = 16;

  /// The newer of this and a single reading's value.
  Latest merge(Latest next) {
    if (next.nanos != nanos) {
      return next.nanos > nanos ? next : this;
    }
    return ids.containsAll(next.ids)
        ? this
        : new Latest(
            next.value,
            nanos,
            Stream.concat(next.ids.stream(), ids.stream()).limit(IDS_MAX).toList());
  }
}
