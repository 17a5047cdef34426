package dev.cairn.embedded;

import dev.cairn.embedded.internal.LocalServers;
import dev.cairn.net.proxy.PartitionProxy;
import dev.cairn.server.StoreServer;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One store of an embedded cluster, with its faults. All its gRPC traffic passes through two
/// proxies. The store advertises the inbound one, so its address survives a restart.
///
/// The owner serializes the calls that change the state.
final class EmbeddedStore implements AutoCloseable {
  private final LocalServers servers;
  private final Function<String, ServerSettings.StoreSettings> settings;
  private final PartitionProxy inbound;
  private volatile @Nullable Running running;
  private volatile CountDownLatch diskResumed = new CountDownLatch(0);
  private volatile boolean partitioned;
  private volatile long id;

  private record Running(StoreServer server, PartitionProxy outbound) {}

  /// `settings` gives the store's configuration for an advertised address. That address has
  /// `preferredPort` if it is free; 0 means any port.
  EmbeddedStore(
      LocalServers servers,
      Function<String, ServerSettings.StoreSettings> settings,
      int preferredPort) {
    this.servers = servers;
    this.settings = settings;
    this.inbound =
        listen(
            preferredPort,
            () -> Optional.ofNullable(running).map(up -> up.server.address().toString()));
  }

  private static PartitionProxy listen(int preferredPort, Supplier<Optional<String>> server) {
    try {
      return PartitionProxy.inFrontOf(preferredPort, server);
    } catch (UncheckedIOException unused) {
      return PartitionProxy.inFrontOf(0, server);
    }
  }

  long id() {
    return id;
  }

  boolean isRunning() {
    return running != null;
  }

  boolean hasFault() {
    return !isRunning() || partitioned || diskResumed.getCount() > 0;
  }

  boolean leads(long region) {
    var up = running;
    return up != null && up.server.leads(region);
  }

  /// Does nothing if the store is running.
  void start() {
    if (isRunning()) {
      return;
    }
    var own = settings.apply(ServerSettings.HOST + inbound.address().getPort());
    var outbound = new PartitionProxy();
    try {
      var server =
          servers.startStore(
              own.config(), own.memory(), () -> diskResumed.await(), outbound.address());
      id = server.storeId();
      running = new Running(server, outbound);
    } finally {
      if (!isRunning()) {
        outbound.close();
      }
    }
  }

  /// Cuts the network first, so that nothing the store does while stopping is seen by others.
  void kill() {
    var up = running;
    if (up == null) {
      return;
    }
    running = null;
    up.outbound.close();
    inbound.disconnect();
    heal();
    resumeDisk();
    servers.abort(up.server);
  }

  void partition() {
    var up = checkRunning();
    partitioned = true;
    up.outbound.block(unused -> true);
    inbound.block(unused -> true);
  }

  void heal() {
    var up = running;
    if (up != null) {
      up.outbound.unblock();
    }
    inbound.unblock();
    partitioned = false;
  }

  void hangDisk() {
    var unused = checkRunning();
    if (diskResumed.getCount() == 0) {
      diskResumed = new CountDownLatch(1);
    }
  }

  void resumeDisk() {
    diskResumed.countDown();
  }

  private Running checkRunning() {
    var up = running;
    if (up == null) {
      throw new IllegalStateException("store " + id + " has been killed; restart it first");
    }
    return up;
  }

  @Override
  public void close() {
    try (inbound) {
      kill();
    }
  }
}
