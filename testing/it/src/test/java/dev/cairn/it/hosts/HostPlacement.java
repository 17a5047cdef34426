package dev.cairn.it.hosts;

import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.Openssl;
import dev.cairn.it.cluster.Placement;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.rpc.channel.HostPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Puts each server on a new host of a [Network], which has the server's name.
public final class HostPlacement implements Placement {
  /// How a server listens, and how the others find it.
  public enum Addressing {
    /// It listens on its IPv4 address.
    IPV4,
    /// It listens on its IPv6 address.
    IPV6,
    /// It listens on all addresses and advertises its name, which the test JVM cannot resolve.
    NAME
  }

  private static final Map<Port, Integer> PORTS =
      Map.of(Port.PD, 2379, Port.PEER, 2380, Port.STORE, 20160, Port.STATUS, 20180);

  private final Map<String, Host> hosts = new HashMap<>();
  private final Network network;
  private final Function<String, Addressing> addressing;
  private boolean hasCertificatePerHost;

  /// With IPv4.
  public HostPlacement(Network network) {
    this(network, _ -> Addressing.IPV4);
  }

  /// Chooses each server's addressing by its name.
  public HostPlacement(Network network, Function<String, Addressing> addressing) {
    this.network = network;
    this.addressing = addressing;
  }

  /// With TLS, gives each server a certificate with the common name `cairn` that is valid only for
  /// its own name and first address.
  HostPlacement withCertificatePerHost() {
    hasCertificatePerHost = true;
    return this;
  }

  private Host host(String server) {
    return hosts.computeIfAbsent(server, network::addHost);
  }

  private String ip(String server) {
    return addressing.apply(server) == Addressing.IPV6 ? host(server).ipv6() : host(server).ipv4();
  }

  @Override
  public Path home() {
    return network.home();
  }

  @Override
  public Endpoint endpoint(String server, Port port) {
    int number = PORTS.get(port);
    var literal = new HostPort(ip(server), number).toString();
    return addressing.apply(server) == Addressing.NAME
        ? new Endpoint("0.0.0.0:" + number, host(server).dnsName() + ":" + number, literal)
        : new Endpoint(literal, literal, literal);
  }

  @Override
  public CairnProcess process(String server, List<String> arguments) {
    return host(server).cairn(server, arguments);
  }

  @Override
  public Openssl newAuthority() {
    return network.certificateAuthority();
  }

  @Override
  public String certificate(String server, Openssl authority) {
    if (!hasCertificatePerHost) {
      return RealCluster.MEMBER;
    }
    authority.useAlternativeNames(List.of("DNS:" + host(server).dnsName(), "IP:" + ip(server)));
    authority.issue(server, "cairn");
    return server;
  }

  /// Short, because a request to a host that is cut off gets no error.
  @Override
  public Duration httpTimeout() {
    return Duration.ofSeconds(10);
  }
}
