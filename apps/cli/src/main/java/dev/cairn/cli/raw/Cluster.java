package dev.cairn.cli.raw;

import com.google.common.util.concurrent.ListenableFuture;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.tls.Tls;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;

/// The connections to one cluster. Thread-safe; connects on first use.
///
/// @deprecated Kept for programs written against earlier releases. Forwards to [ClusterConnection].
@Deprecated
public final class Cluster implements AutoCloseable {
  private final ClusterConnection connection;
  private final RegionCache regions;

  private Cluster(ClusterConnection connection) {
    this.connection = connection;
    this.regions = new RegionCache(connection.regions());
  }

  /// Connects to the PD members at `endpoints`. Calls to PD are retried for at most `timeout`.
  public static Cluster connect(List<String> endpoints, Duration timeout, int eventLoopThreads) {
    return new Cluster(ClusterConnection.connect(endpoints, timeout, eventLoopThreads));
  }

  /// Connects with TLS.
  public static Cluster connect(
      List<String> endpoints, Duration timeout, int eventLoopThreads, Tls tls) {
    return new Cluster(ClusterConnection.connect(endpoints, timeout, eventLoopThreads, tls));
  }

  /// Connects on the caller's event loops, which [#close] leaves open.
  public static Cluster connect(List<String> endpoints, Duration timeout, EventLoops eventLoops) {
    return new Cluster(ClusterConnection.connect(endpoints, timeout, eventLoops));
  }

  /// The underlying connection, for the other forwarders. Not a public API.
  public ClusterConnection connection() {
    return connection;
  }

  /// The PD client.
  public PdClient pd() {
    return connection.pd();
  }

  /// The Region cache.
  public RegionCache regions() {
    return regions;
  }

  /// The gRPC channels.
  public ChannelPool channels() {
    return connection.channels();
  }

  /// Sends a request to the store at `address`. The call fails with `CANCELLED` after `timeout`.
  public <Q, R> ListenableFuture<R> ask(
      String address, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
    return connection.call(address, method, request, timeout);
  }

  /// The event loops that run the connections.
  public EventLoops eventLoops() {
    return connection.eventLoops();
  }

  @Override
  public void close() {
    connection.close();
  }
}
