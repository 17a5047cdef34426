package dev.cairn.gateway;

import dev.cairn.client.CairnClient;
import dev.cairn.client.ClusterTime;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.storage.DeviceStore;
import dev.cairn.gateway.storage.SourceStates;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The gateway's client, which connects at its first use. Thread-safe.
final class ClusterAccess implements SourceStates, AutoCloseable {
  private final GatewayConfig.Cairn config;
  private volatile @Nullable CairnClient client;

  ClusterAccess(GatewayConfig.Cairn config) {
    this.config = config;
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
      connected = config.client().connect();
      client = connected;
    }
    return connected;
  }

  @Override
  public void close() {
    var connected = client;
    if (connected != null) {
      connected.close();
    }
  }
}
