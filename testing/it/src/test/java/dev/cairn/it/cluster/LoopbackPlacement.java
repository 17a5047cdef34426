package dev.cairn.it.cluster;

import static com.google.common.base.Preconditions.checkState;

import dev.cairn.net.port.FreePorts;
import dev.cairn.net.proxy.PartitionProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Puts servers on free ports of 127.0.0.1 and in a temporary directory, with or without proxies.
final class LoopbackPlacement implements Placement {
  enum Proxies {
    NONE,
    /// Each store is reachable only through its own proxy.
    IN_FRONT_OF_STORES,
    /// Each server connects to the others through its own proxy.
    EGRESS
  }

  private final Map<String, PartitionProxy> proxies = new HashMap<>();
  private final Proxies kind;
  private final Path home;

  LoopbackPlacement(Proxies kind) {
    this.kind = kind;
    try {
      home = Files.createTempDirectory("cairn-it-");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Path home() {
    return home;
  }

  @Override
  public Endpoint endpoint(String server, Port port) {
    var address = RealCluster.freeAddress();
    if (port != Port.STORE || kind != Proxies.IN_FRONT_OF_STORES) {
      return new Endpoint(address, address, address);
    }
    var proxy = PartitionProxy.inFrontOf(FreePorts.next(), () -> Optional.of(address));
    proxies.put(server, proxy);
    var front = "127.0.0.1:" + proxy.address().getPort();
    return new Endpoint(address, front, front);
  }

  @Override
  public CairnProcess process(String server, List<String> arguments) {
    var jvmOptions = new ArrayList<>(CairnProcess.JVM_OPTIONS);
    if (kind == Proxies.EGRESS) {
      proxies.put(server, new PartitionProxy());
      jvmOptions.addAll(proxies.get(server).jvmOptions());
    }
    return new CairnProcess(server, home.resolve(server + ".log"), jvmOptions, arguments);
  }

  @Override
  public Openssl newAuthority() {
    return new Openssl(home);
  }

  @Override
  public Duration httpTimeout() {
    return Http.TIMEOUT;
  }

  PartitionProxy proxy(Member member, Proxies required) {
    checkState(kind == required, "requires proxies of the kind %s", required);
    return proxies.get(member.name());
  }

  void isolate(Member member) {
    var own = proxy(member, Proxies.EGRESS);
    var addresses = List.of(member.address(), member.peerAddress());
    for (var proxy : proxies.values()) {
      proxy.block(target -> proxy.equals(own) != addresses.contains(target));
    }
  }

  void rejoin() {
    proxies.values().forEach(PartitionProxy::unblock);
  }

  @Override
  public void close() {
    proxies.values().forEach(PartitionProxy::close);
    Member.deleteTree(home);
  }
}
