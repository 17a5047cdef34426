package dev.cairn.benchmarks.harness;

import dev.cairn.net.proxy.PartitionProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Puts proxies with a round-trip time in front of servers.
public final class Links implements AutoCloseable {
  private final Duration roundTrip;
  private final List<PartitionProxy> proxies = new ArrayList<>();

  public Links(Duration roundTrip) {
    this.roundTrip = roundTrip;
  }

  /// The address that the server must advertise.
  public Endpoint inFrontOf(Endpoint server) {
    var front = Endpoint.free();
    var proxy = PartitionProxy.inFrontOf(front.port(), () -> Optional.of(server.toString()));
    proxy.delay(roundTrip);
    proxies.add(proxy);
    return front;
  }

  @Override
  public void close() {
    proxies.forEach(PartitionProxy::close);
  }
}
