package dev.cairn.cluster.cert;

import com.google.common.collect.Comparators;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;

/// The dates of a certificate.
record ValidityPeriod(Instant start, Instant end) {
  /// For hosts whose clocks are behind.
  private static final Duration BACKDATING = Duration.ofHours(1);

  /// Some clients limit the length of the period, so it must not grow with each renewal.
  private static final Duration BACKDATING_MAX = Duration.ofDays(365);

  static ValidityPeriod fromNow(Duration length) {
    var now = Instant.now();
    return new ValidityPeriod(now.minus(BACKDATING), now.plus(length));
  }

  static ValidityPeriod of(X509Certificate certificate) {
    return new ValidityPeriod(
        certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant());
  }

  /// Keeps the start, so that the hosts accept the result even if this machine's clock is ahead.
  ValidityPeriod renewed(Duration length) {
    var fresh = fromNow(length);
    var kept = Comparators.max(start, fresh.start.minus(BACKDATING_MAX));
    return new ValidityPeriod(Comparators.min(kept, fresh.start), fresh.end);
  }

  ValidityPeriod union(ValidityPeriod other) {
    return new ValidityPeriod(Comparators.min(start, other.start), Comparators.max(end, other.end));
  }
}
