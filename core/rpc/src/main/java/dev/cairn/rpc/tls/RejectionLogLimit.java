package dev.cairn.rpc.tls;

import dev.cairn.base.env.Clock;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/// Limits the log lines about rejected certificates, as their owners keep retrying. Thread-safe.
final class RejectionLogLimit {
  private static final Duration PERIOD = Duration.ofMinutes(1);
  private static final int LINES_PER_PERIOD_MAX = 16;

  private final Clock clock;
  private final Set<X509Certificate> logged = new HashSet<>();
  private long period;

  RejectionLogLimit(Clock clock) {
    this.clock = clock;
  }

  synchronized boolean isFirstInPeriod(X509Certificate certificate) {
    long now = clock.monotonicNanos() / PERIOD.toNanos();
    if (now != period) {
      period = now;
      logged.clear();
    }
    return logged.size() < LINES_PER_PERIOD_MAX && logged.add(certificate);
  }
}
