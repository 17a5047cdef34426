package dev.cairn.gateway;

import dev.cairn.base.env.Loops;
import dev.cairn.client.CairnClient;
import dev.cairn.client.ClusterTime;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.storage.DeviceStore;
import dev.cairn.gateway.storage.SourceStates;
import dev.cairn.net.revocation.RevocationExchange;
import dev.cairn.net.revocation.Revocations;
import dev.cairn.rpc.tls.Tls;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The gateway's client, which connects at its first use. Thread-safe.
final class ClusterAccess implements SourceStates, AutoCloseable {
  private final GatewayConfig.Cairn config;
  private volatile @Nullable CairnClient client;
  private volatile @Nullable RevocationExchange revocations;

  ClusterAccess(GatewayConfig.Cairn config) {
    this.config = config;
  }

  /// Makes a port refuse the cluster's revoked keys. The client connects only once they are known,
  /// so nothing is written before.
  void followRevocations(Tls ofPort, Loops loops, Consumer<Throwable> onFatal) {
    revocations =
        new RevocationExchange(
            Revocations.inMemory(ofPort),
            Tls.once(config.tls().toConfig()),
            config::pd,
            loops,
            onFatal);
  }

  DeviceStore store() {
    return new DeviceStore(client().raw(), config.prefix());
  }

  ClusterTime time() {
    return client().clusterTime();
  }

  @Override
  public Optional<String> read(String name) {
    return store().readState(name);
  }

  @Override
  public void write(String name, String state) {
    store().writeState(name, state);
  }

  private synchronized CairnClient client() {
    var connected = client;
    if (connected == null) {
      Optional.ofNullable(revocations).ifPresent(RevocationExchange::catchUpOrThrow);
      connected = config.client().connect();
      client = connected;
    }
    return connected;
  }

  @Override
  public void close() {
    Optional.ofNullable(revocations).ifPresent(RevocationExchange::close);
    var connected = client;
    if (connected != null) {
      connected.close();
    }
  }
}
