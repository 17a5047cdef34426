package dev.cairn.server;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loops;
import dev.cairn.net.revocation.RevocationExchange;
import dev.cairn.net.revocation.Revocations;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdClientConfig;
import dev.cairn.rpc.tls.Tls;
import dev.cairn.server.extension.Teardown;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Owns a store's TLS certificates and its outgoing connections to PD and to other stores.
final class ClusterConnections implements AutoCloseable {
  private final Env env;
  private final PdClientConfig pdConfig;
  private final Tls tls;
  private final ChannelPool channels;
  private final PdClient pd;
  private final Revocations revocations;
  private final Teardown teardown;
  private volatile boolean hasCaughtUp;

  /// The PD client accepts only `clusterId`, or the first cluster that it meets if that is 0.
  ClusterConnections(
      ServerContext context,
      EventLoops eventLoops,
      @Nullable InetSocketAddress proxy,
      long clusterId)
      throws IOException {
    env = context.env();
    var config = context.config();
    try (var opened = new Teardown()) {
      tls = Tls.open(config.security().tls(), env, context.onFatal());
      opened.push("certificates", tls::close);
      revocations = Revocations.load(tls, env.disk(), config.storage().dataDir());
      channels =
          new ChannelPool(
              eventLoops, env.loops(), ChannelPool.Config.DEFAULT.with(tls), proxy, List.of());
      opened.push("channels", channels::close);
      pdConfig =
          PdClientConfig.of(config.pd().endpoints()).withCallTimeout(config.pd().callTimeout());
      pd = PdClient.open(env, channels, pdConfig.withClusterId(clusterId));
      opened.push("PD client", pd::close);
      teardown = opened.transfer();
    }
  }

  /// Connections to ports of this process. They borrow the certificates and PD client of `owner`.
  ClusterConnections(ClusterConnections owner, EventLoops eventLoops, Loops loops) {
    env = owner.env;
    pdConfig = owner.pdConfig;
    tls = owner.tls;
    pd = owner.pd;
    revocations = owner.revocations;
    channels = ChannelPool.toLoopback(eventLoops, loops, tls);
    teardown = new Teardown();
    teardown.push("channels", channels::close);
  }

  Tls tls() {
    return tls;
  }

  Revocations revocations() {
    return revocations;
  }

  /// Learns the keys that were revoked while the store was down, and follows PD from then on.
  void followRevocations(ServerContext context, PdWait pdWait) throws IOException {
    var exchange =
        new RevocationExchange(
            revocations,
            tls,
            pd::memberAddresses,
            context.unwatchedEnv().loops(),
            context.onFatal());
    teardown.push("revocations", exchange::close);
    var _ =
        pdWait.until(() -> {
          exchange.catchUpOrThrow();
          return revocations;
        });
    hasCaughtUp = true;
  }

  /// Whether a caller's key may have been revoked while this store was down.
  boolean mayMissRevocations() {
    return tls.isMutual() && !hasCaughtUp;
  }

  ChannelPool channels() {
    return channels;
  }

  PdClient pd() {
    return pd;
  }

  /// The id of the cluster that PD serves now, whichever it is.
  long askClusterId() {
    try (var client = PdClient.open(env, channels, pdConfig)) {
      return PdClient.await(client.clusterId());
    }
  }

  @Override
  public void close() {
    teardown.close();
  }
}
