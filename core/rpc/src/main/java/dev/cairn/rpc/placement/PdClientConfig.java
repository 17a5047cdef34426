package dev.cairn.rpc.placement;

import java.time.Duration;
import java.util.List;

/// The endpoints, timeouts and retry settings of a [PdClient].
///
/// @param endpoints addresses of PD members (`host:port`, with or without `http://`), at least one
/// @param clusterId the expected cluster id, or 0 to accept PD's
/// @param callTimeout the total time for a call, including retries
/// @param attemptTimeout how long one attempt may take
/// @param backoffFirst the first wait between attempts
/// @param backoffMax the longest wait between attempts
/// @param learnEvery the age at which a call refreshes the list of PD members
public record PdClientConfig(
    List<String> endpoints,
    long clusterId,
    Duration callTimeout,
    Duration attemptTimeout,
    Duration backoffFirst,
    Duration backoffMax,
    Duration learnEvery) {
  public PdClientConfig {
    endpoints = List.copyOf(endpoints);
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException("at least one PD endpoint is required");
    }
  }

  /// The defaults: a timeout of 10 s per call and 3 s per attempt.
  public static PdClientConfig of(List<String> endpoints) {
    return new PdClientConfig(
        endpoints,
        0,
        Duration.ofSeconds(10),
        Duration.ofSeconds(3),
        Duration.ofMillis(20),
        Duration.ofSeconds(1),
        Duration.ofSeconds(10));
  }

  /// A copy with an expected cluster id.
  public PdClientConfig withClusterId(long id) {
    return new PdClientConfig(
        endpoints, id, callTimeout, attemptTimeout, backoffFirst, backoffMax, learnEvery);
  }

  /// A copy with another call timeout.
  public PdClientConfig withCallTimeout(Duration timeout) {
    return new PdClientConfig(
        endpoints, clusterId, timeout, attemptTimeout, backoffFirst, backoffMax, learnEvery);
  }
}
