package dev.cairn.net.ready;

import dev.cairn.base.env.Clock;
import dev.cairn.net.access.OwnCertificate;
import dev.cairn.rpc.tls.Tls;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The readiness checks and the metric of a server's certificates. Without TLS the checks pass.
public final class CertificateChecks {
  private static final Duration WARNING_PERIOD_MAX = Duration.ofDays(14);

  /// A short-lived certificate is due only in the last of this many parts of its life.
  private static final int LIFETIME_PARTS = 5;

  private CertificateChecks() {}

  /// `certificate`, which has the given grade, and `certificate-expiry`.
  public static List<ReadyCheck> of(OwnCertificate own, ReadinessLevel grade, Clock clock) {
    return List.of(
        new NamedCheck(
            "certificate",
            Subsystem.RESOURCES,
            grade,
            () -> CheckResult.unless(own.problem(), Map.of())),
        new NamedCheck(
            "certificate-expiry",
            Subsystem.RESOURCES,
            ReadinessLevel.ADVISORY,
            () -> expiry(own.tls(), Instant.ofEpochMilli(clock.wallMillis()))));
  }

  public static void registerMetric(PrometheusRegistry registry, Tls tls) {
    GaugeWithCallback.builder()
        .name("cairn_certificate_expiry_timestamp_seconds")
        .help("When the certificate of the server, or of its CA, expires")
        .labelNames("certificate")
        .callback(samples ->
            relied(tls)
                .forEach((name, certificate) ->
                    samples.call((double) end(certificate).getEpochSecond(), name)))
        .register(registry);
  }

  private static CheckResult expiry(Tls tls, Instant now) {
    var due = new ArrayList<String>();
    relied(tls)
        .forEach((name, certificate) -> {
          var end = end(certificate);
          var left = Duration.between(now, end);
          var lifetime = Duration.between(certificate.getNotBefore().toInstant(), end);
          if (left.compareTo(WARNING_PERIOD_MAX) < 0
              && left.compareTo(lifetime.dividedBy(LIFETIME_PARTS)) < 0) {
            due.add(
                "the %s certificate %s at %s; replace its file"
                    .formatted(name, left.isNegative() ? "expired" : "expires", end));
          }
        });
    return CheckResult.unless(String.join("; ", due), Map.of());
  }

  /// The first of the chain to expire, and its CA. The CA file may also hold others, and earlier
  /// certificates of the same CA.
  private static Map<String, X509Certificate> relied(Tls tls) {
    var credentials = tls.credentials();
    var chain = credentials.chain();
    var byEnd = Comparator.comparing(CertificateChecks::end);
    var found = new TreeMap<String, X509Certificate>();
    if (!chain.isEmpty()) {
      found.put("server", Collections.min(chain, byEnd));
      credentials.authorities().stream()
          .filter(
              ca -> ca.getSubjectX500Principal().equals(chain.getLast().getIssuerX500Principal()))
          .max(byEnd)
          .ifPresent(ca -> found.put("CA", ca));
    }
    return found;
  }

  private static Instant end(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }
}
