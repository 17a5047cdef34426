package dev.cairn.http;

import dev.cairn.client.CairnClientBuilder;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.tls.Tls;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/// The settings of an [HttpApiServer].
///
/// @param listen port 0 picks a free port
/// @param tls for the cluster. With mutual TLS it is also used for the port, and callers must
///   authenticate
/// @param clients gives a new builder for these PD addresses, with the same TLS files
/// @param keyspace for requests that name none; empty for API V1
/// @param clusterTimeout of calls to PD
/// @param requestTimeout how long the headers or the body of a request may take to arrive
public record HttpApiConfig(
    HostPort listen,
    List<String> pd,
    Tls tls,
    Function<List<String>, CairnClientBuilder> clients,
    String keyspace,
    Duration clusterTimeout,
    Duration requestTimeout) {
  public static final int DEFAULT_PORT = 8379;
  public static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  boolean authenticates() {
    return tls.isMutual() && !tls.credentials().chain().isEmpty();
  }
}
