package dev.cairn.gateway.storage;

import dev.cairn.gateway.mapping.Problem;
import dev.cairn.gateway.mapping.Reading;
import java.time.Instant;
import java.util.List;

/// An OTLP data point. Its series are served, replaced and ended together.
///
/// @param stream the same for the points that replace each other
/// @param values none if the stream ends at this time
public record DataPoint(String device, long stream, long nanos, List<Reading.Value> values) {
  public DataPoint {
    values = List.copyOf(values);
  }

  boolean isEnd() {
    return values.isEmpty();
  }

  DataPoint toEnd() {
    return new DataPoint(device, stream, nanos, List.of());
  }

  /// For a point with values.
  Problem problem(Problem.Reason reason, String detail) {
    return new Problem(
        reason, "%s (%s of %s)".formatted(detail, values.getFirst().series().name(), device));
  }

  Problem expired() {
    return problem(
        Problem.Reason.EXPIRED,
        "the time %s is too old for the history; see retention"
            .formatted(Instant.EPOCH.plusNanos(nanos)));
  }
}
