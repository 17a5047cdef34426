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

/// A tool's connections to one cluster. Thread-safe; connects when first used.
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

  /// The cluster of the PD at `endpoints`; a call is repeated for at most `patience` while PD is
  /// away.
  public static ClusterConnection connect(
      List<String> endpoints, Duration patience, int eventLoopThreads) {
    return connect(endpoints, patience, eventLoopThreads, Tls.NONE);
  }

  /// The same, over secured connections.
  public static ClusterConnection connect(
      List<String> endpoints, Duration patience, int eventLoopThreads, Tls tls) {
    var eventLoops = EventLoops.open("tool", eventLoopThreads);
    return connect(endpoints, patience, eventLoops, true, tls);
  }

  /// The same on threads that are somebody else's, and stay.
  public static ClusterConnection connect(
      List<String> endpoints, Duration patience, EventLoops eventLoops) {
    return connect(endpoints, patience, eventLoops, false, Tls.NONE);
  }

  private static ClusterConnection connect(
      List<String> endpoints,
      Duration patience,
      EventLoops eventLoops,
      boolean ownsLoops,
      Tls tls) {
    Env env = SystemEnv.create();
    var channels = new ChannelPool(eventLoops, env.loops(), ChannelPool.Config.DEFAULT.with(tls));
    var config = PdClientConfig.of(endpoints).withCallTimeout(patience);
    var pd = PdClient.openOn(eventLoops, env, channels, config);
    return new ClusterConnection(eventLoops, ownsLoops, channels, pd);
  }

  /// Its placement driver.
  public PdClient pd() {
    return pd;
  }

  /// Where its keys are.
  public RouteCache regions() {
    return regions;
  }

  /// Connections to its stores.
  public ChannelPool channels() {
    return channels;
  }

  /// Sends a request to the store at `address`. A call that has no answer after `most`, give or
  /// take a tenth of a second, ends with `CANCELLED`.
  public <Q, R> ListenableFuture<R> call(
      String address, MethodDescriptor<Q, R> method, Q request, Duration most) {
    return calls.call(address, method, request, most);
  }

  /// The threads that the connections live on.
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
