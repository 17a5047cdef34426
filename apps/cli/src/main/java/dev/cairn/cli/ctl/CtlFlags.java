package dev.cairn.cli.ctl;

import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.tools.io.PdHttpClient;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The flags common to all `cairn ctl` commands, and the HTTP client that they configure.
public final class CtlFlags {
  @Mixin private final ClusterFlags cluster = new ClusterFlags();

  @Option(names = "--json", description = "Print the full response as JSON.")
  private boolean json;

  private @Nullable JsonHttpClient client;

  ClusterFlags cluster() {
    return cluster;
  }

  boolean json() {
    return json;
  }

  PdHttpClient http() {
    return new PdHttpClient(cluster.pd(), client());
  }

  /// A client of the PD member at `endpoint` only.
  PdHttpClient http(String endpoint) {
    return new PdHttpClient(List.of(endpoint), client());
  }

  /// The store with this ID, or all stores if it is null.
  List<StoreStatusClient> stores(@Nullable Long id) {
    return StoreStatusClient.of(http(), client(), id);
  }

  private synchronized JsonHttpClient client() {
    if (client == null) {
      client = new JsonHttpClient(cluster.timeout(), cluster.tls());
    }
    return client;
  }

  /// Closes the HTTP client once the command has ended.
  public synchronized void close() {
    if (client != null) {
      client.close();
    }
  }
}
