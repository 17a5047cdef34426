package dev.cairn.base.env;

import java.util.concurrent.TimeUnit;

/// The source of monotonic and wall-clock time. Thread-safe.
public interface Clock {
  /// Nanoseconds since an arbitrary origin. Never decreases, and keeps advancing while the process
  /// is paused. For timers and leases.
  long monotonicNanos();

  /// [#monotonicNanos] in milliseconds.
  default long monotonicMillis() {
    return TimeUnit.NANOSECONDS.toMillis(monotonicNanos());
  }

  /// Milliseconds since the Unix epoch. May jump in either direction.
  long wallMillis();
}
