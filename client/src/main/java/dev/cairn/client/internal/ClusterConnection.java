package dev.cairn.client.internal;

import com.google.common.util.concurrent.ListenableFuture;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.net.channel.ChannelPool;
import dev.cairn.net.channel.EventLoops;
import dev.cairn.net.placement.PdClient;
import dev.cairn.net.placement.PdClientConfig;
import dev.cairn.net.tls.Tls;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;

/// The connections to one cluster's PD and stores. Thread-safe; connects on first use.
public final class ClusterConnection implements AutoCloseable {
  private final EventLoops eventLoops;
  private final boolean ownsLoops;
  private final ChannelPool channels;
  private final StoreRpcClient calls;
  private final PdClient pd;
  private final RouteCache regions;

  private ClusterConnection(
      EventLoops eventLoops, boolean ownsLoops, ChannelPool channels, PdClient pd) {
    this.eventLoops = eventLoops;
    this.ownsLoops = ownsLoops;
    this.channels = channels;
    this.calls = new StoreRpcClient(channels);
    this.pd = pd;
    this.regions = new RouteCache(pd);
  }

  /// Connects to the PD members at `endpoints`. Calls to PD are retried for at most `timeout`.
  public static ClusterConnection connect(
      List<String> endpoints, Duration timeout, int eventLoopThreads) {
    return connect(endpoints, timeout, eventLoopThreads, Tls.NONE);
  }

  /// Connects with TLS.
  public static ClusterConnection connect(
      List<String> endpoints, Duration timeout, int eventLoopThreads, Tls tls) {
    var eventLoops = EventLoops.open("tool", eventLoopThreads);
    return connect(endpoints, timeout, eventLoops, true, tls);
  }

  /// Connects on the caller's event loops, which [#close] leaves open.
  public static ClusterConnection connect(
      List<String> endpoints, Duration timeout, EventLoops eventLoops) {
    return connect(endpoints, timeout, eventLoops, false, Tls.NONE);
  }

  private static ClusterConnection connect(
      List<String> endpoints, Duration timeout, EventLoops eventLoops, boolean ownsLoops, Tls tls) {
    Env env = SystemEnv.create();
    var channels = new ChannelPool(eventLoops, env.loops(), ChannelPool.Config.DEFAULT.with(tls));
    var config = PdClientConfig.of(endpoints).withCallTimeout(timeout);
    var pd = PdClient.openOn(eventLoops, env, channels, config);
    return new ClusterConnection(eventLoops, ownsLoops, channels, pd);
  }

  /// The PD client.
  public PdClient pd() {
    return pd;
  }

  /// The Region cache.
  public RouteCache regions() {
    return regions;
  }

  /// The gRPC channels.
  public ChannelPool channels() {
    return channels;
  }

  /// Sends a request to the store at `address`. The call fails with `CANCELLED` after `timeout`, to
  /// within 100 ms.
  public <Q, R> ListenableFuture<R> call(
      String address, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
    return calls.call(address, method, request, timeout);
  }

  /// The event loops that run the connections.
  public EventLoops eventLoops() {
    return eventLoops;
  }

  @Override
  public void close() {
    pd.close();
    calls.close();
    channels.close();
    if (ownsLoops) {
      eventLoops.close();
    }
  }
}
