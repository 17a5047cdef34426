package dev.cairn.server;

import dev.cairn.net.channel.ChannelPool;
import dev.cairn.net.channel.EventLoops;
import dev.cairn.net.placement.PdClient;
import dev.cairn.net.placement.PdClientConfig;
import dev.cairn.net.tls.Tls;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// Owns a store's TLS certificates and its outgoing connections to PD and to other stores.
final class ClusterConnections implements AutoCloseable {
  private final Tls tls;
  private final ChannelPool channels;
  private final PdClient pd;
  private final Teardown teardown;

  ClusterConnections(
      ServerContext context, EventLoops eventLoops, @Nullable InetSocketAddress proxy) {
    var env = context.env();
    var config = context.config();
    try (var opened = new Teardown()) {
      tls = Tls.open(config.security().tls(), env, context.onFatal());
      opened.push("certificates", tls::close);
      channels =
          new ChannelPool(eventLoops, env.loops(), ChannelPool.Config.DEFAULT.with(tls), proxy);
      opened.push("channels", channels::close);
      var pdConfig =
          PdClientConfig.of(config.pd().endpoints()).withCallTimeout(config.pd().callTimeout());
      pd = PdClient.open(env, channels, pdConfig);
      opened.push("PD client", pd::close);
      teardown = opened.transfer();
    }
  }

  Tls tls() {
    return tls;
  }

  ChannelPool channels() {
    return channels;
  }

  PdClient pd() {
    return pd;
  }

  @Override
  public void close() {
    teardown.close();
  }
}
