package dev.cairn.server.grpc;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import kvproto.kvrpcpb.KeyError;

/// Counts the key errors of transactional writes, which are why transactions retry. Thread-safe.
final class KeyErrorMetrics {
  private static final List<String> TYPES =
      List.of("locked", "conflict", "deadlock", "already_exist", "other");

  private final Counter errors;

  KeyErrorMetrics(PrometheusRegistry registry) {
    this.errors =
        Counter.builder()
            .name("cairn_transaction_errors_total")
            .help("Key errors returned to transactional writes, by type")
            .labelNames("type")
            .withoutExemplars()
            .register(registry);
    // Initialized at 0: a series that appears with the first conflict would hide that increase.
    TYPES.forEach(errors::initLabelValues);
  }

  void count(List<KeyError> keyErrors) {
    for (int i = 0; i < keyErrors.size(); i++) {
      errors.labelValues(type(keyErrors.get(i))).inc();
    }
  }

  private static String type(KeyError error) {
    if (error.hasLocked()) {
      return "locked";
    } else if (error.hasConflict()) {
      return "conflict";
    } else if (error.hasDeadlock()) {
      return "deadlock";
    }
    return error.hasAlreadyExist() ? "already_exist" : "other";
  }
}
