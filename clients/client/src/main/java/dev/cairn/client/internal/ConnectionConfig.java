package dev.cairn.client.internal;

import dev.cairn.client.policy.CircuitBreakerPolicy;
import dev.cairn.client.routing.ClientMetrics;
import dev.cairn.client.routing.RequestPolicy;
import dev.cairn.rpc.channel.AnyKeyspaceState;
import dev.cairn.rpc.tls.Tls;
import io.grpc.ClientInterceptor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The settings of a [ClusterConnection].
///
/// @param endpoints the addresses of PD members
/// @param timeout how long a call is retried
/// @param tls the caller closes it

public record ConnectionConfig(
    List<String> endpoints,
    Duration timeout,
    Tls tls,
    RequestPolicy requests,
    CircuitBreakerPolicy breaker,
    ClientMetrics metrics,
    List<ClientInterceptor> interceptors) {
  /// For commands, benchmarks and drills. They have no circuit breakers, whose open time would
  /// count as downtime of the cluster.
  static ConnectionConfig forTools(List<String> endpoints, Duration timeout, Tls tls) {
    return new ConnectionConfig(
        endpoints,
        timeout,
        tls,
        RequestPolicy.DEFAULT,
        CircuitBreakerPolicy.DISABLED,
        ClientMetrics.NONE,
        List.of());
  }

  /// A copy whose calls the stores also serve in keyspaces that are not enabled.
  ConnectionConfig inAnyKeyspaceState() {
    var all = List.of(AnyKeyspaceState.interceptor());
    return new ConnectionConfig(endpoints, timeout, tls, requests, breaker, metrics, all);
  }

  /// Half of the time that the first request of a call gets.
  Duration failureTimeoutMin() {
    var attempt = requests.attemptTimeout();
    var first = attempt.compareTo(timeout) < 0 ? attempt : timeout;
    // Duration.dividedBy would initialize BigDecimal, which is slow in a JVM that has just started.
    return Duration.ofNanos(TimeUnit.NANOSECONDS.convert(first) / 2);
  }
}
