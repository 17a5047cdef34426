package dev.cairn.gateway.mapping;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// What a message gave: a reading, a problem, or both if only some of its fields are good.
public record Decoded(@Nullable Reading reading, @Nullable Problem problem) {
  public static Decoded of(Reading reading) {
    return new Decoded(reading, null);
  }

  public static Decoded failed(Problem.Reason reason, String detail) {
    return new Decoded(null, new Problem(reason, detail));
  }

  /// This, unless the reading's time is too far after `arrival`.
  public Decoded rejectFuture(Instant arrival) {
    return reading == null || !Reading.isInFuture(reading.nanos(), arrival)
        ? this
        : failed(
            Problem.Reason.FUTURE,
            "%s reports the time %s; check its clock, the time-unit and the time-zone"
                .formatted(reading.device(), reading.time()));
  }
}
