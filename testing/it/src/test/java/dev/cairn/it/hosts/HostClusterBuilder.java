package dev.cairn.it.hosts;

import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.Openssl;
import dev.cairn.net.channel.HostPort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Builds a [HostCluster] on the new hosts `pd-1` to `pd-3` and `store-1` to `store-3`.
public final class HostClusterBuilder {
  /// How a server listens, and how the others find it.
  public enum Addressing {
    /// It listens on its IPv4 address.
    IPV4,
    /// It listens on its IPv6 address.
    IPV6,
    /// It listens on all addresses and advertises its name, which the test JVM cannot resolve.
    NAME
  }

  static final int PD_PORT = 2379;
  static final int PEER_PORT = 2380;
  static final int STORE_PORT = 20160;
  static final int STATUS_PORT = 20180;

  /// @param nameOf the name of a host's certificate files
  private record Certificate(Openssl authority, Function<Host, String> nameOf) {}

  private final Network network;
  private Function<String, Addressing> addressing = _ -> Addressing.IPV4;
  private Function<String, List<String>> pdArguments = _ -> List.of();
  private Function<String, List<String>> storeArguments = _ -> List.of();
  private List<String> jvmOptions = List.of("-Xmx256m");
  private @Nullable Certificate certificate;

  HostClusterBuilder(Network network) {
    this.network = network;
  }

  /// Turns on mutual TLS. All servers use the certificate `name`, which must have been issued.
  public HostClusterBuilder mutualTls(Openssl authority, String name) {
    certificate = new Certificate(authority, _ -> name);
    return this;
  }

  /// Turns on mutual TLS. Each server gets a certificate with the common name `cairn` that is valid
  /// only for its own name and first address.
  public HostClusterBuilder mutualTlsPerHost(Openssl authority) {
    certificate = new Certificate(authority, host -> issue(authority, host));
    return this;
  }

  private String issue(Openssl authority, Host host) {
    authority.useAlternativeNames(List.of("DNS:" + host.dnsName(), "IP:" + ip(host)));
    authority.issue(host.name(), "cairn");
    return host.name();
  }

  /// Chooses each server's addressing by its name. The default is IPv4.
  public HostClusterBuilder addressing(Function<String, Addressing> byName) {
    addressing = byName;
    return this;
  }

  /// Replaces the JVM options of all servers.
  public HostClusterBuilder jvmOptions(List<String> options) {
    jvmOptions = options;
    return this;
  }

  /// Chooses each PD member's extra arguments by its name.
  public HostClusterBuilder pdArguments(Function<String, List<String>> byName) {
    pdArguments = byName;
    return this;
  }

  /// Chooses each store's extra arguments by its name.
  public HostClusterBuilder storeArguments(Function<String, List<String>> byName) {
    storeArguments = byName;
    return this;
  }

  /// Adds the hosts, and starts no server.
  public HostCluster build() {
    var pdHosts = addHosts("pd-");
    var storeHosts = addHosts("store-");
    var pds = pdHosts.stream().map(host -> pd(host, pdHosts)).toList();
    var stores = storeHosts.stream().map(host -> store(host, pdHosts)).toList();
    var hosts = new HashMap<Member, Host>();
    for (int i = 0; i < pds.size(); i++) {
      hosts.put(pds.get(i), pdHosts.get(i));
      hosts.put(stores.get(i), storeHosts.get(i));
    }
    var tls =
        certificate == null
            ? null
            : certificate.authority.sslContext(certificate.nameOf.apply(pdHosts.getFirst()));
    return new HostCluster(pds, stores, hosts, tls);
  }

  private List<Host> addHosts(String prefix) {
    return IntStream.rangeClosed(1, 3).mapToObj(i -> network.addHost(prefix + i)).toList();
  }

  private Member pd(Host host, List<Host> pdHosts) {
    var scheme = certificate == null ? "http://" : "https://";
    var arguments = new ArrayList<>(List.of("pd", "--name", host.name()));
    arguments.addAll(listen(host, "client-urls", scheme, PD_PORT));
    arguments.addAll(listen(host, "peer-urls", scheme, PEER_PORT));
    arguments.add("--initial-cluster");
    arguments.add(
        pdHosts.stream()
            .map(pd -> pd.name() + "=" + scheme + advertised(pd, PEER_PORT))
            .collect(Collectors.joining(",")));
    arguments.addAll(tlsArguments(host, "cacert-path"));
    arguments.addAll(pdArguments.apply(host.name()));
    return member(host, arguments, PD_PORT, PD_PORT, PEER_PORT);
  }

  private Member store(Host host, List<Host> pdHosts) {
    var arguments = new ArrayList<>(List.of("store", "--pd"));
    arguments.add(
        pdHosts.stream().map(pd -> advertised(pd, PD_PORT)).collect(Collectors.joining(",")));
    arguments.addAll(listen(host, "addr", "", STORE_PORT));
    arguments.addAll(listen(host, "status-addr", "", STATUS_PORT));
    arguments.addAll(tlsArguments(host, "ca-path"));
    arguments.addAll(storeArguments.apply(host.name()));
    return member(host, arguments, STORE_PORT, STATUS_PORT, STORE_PORT);
  }

  private Member member(Host host, List<String> arguments, int port, int statusPort, int peerPort) {
    var dataDir = network.home().resolve(host.name());
    var line = new ArrayList<>(arguments);
    line.addAll(List.of("--data-dir", dataDir.toString()));
    return new Member(
        host.cairn(host.name(), jvmOptions, line),
        literal(host, port),
        literal(host, statusPort),
        literal(host, peerPort),
        dataDir);
  }

  private List<String> listen(Host host, String flag, String scheme, int port) {
    var advertised = scheme + advertised(host, port);
    return addressing.apply(host.name()) == Addressing.NAME
        ? List.of("--" + flag, scheme + "0.0.0.0:" + port, "--advertise-" + flag, advertised)
        : List.of("--" + flag, advertised);
  }

  private String advertised(Host host, int port) {
    return addressing.apply(host.name()) == Addressing.NAME
        ? host.dnsName() + ":" + port
        : literal(host, port);
  }

  private String literal(Host host, int port) {
    return new HostPort(ip(host), port).toString();
  }

  private String ip(Host host) {
    return addressing.apply(host.name()) == Addressing.IPV6 ? host.ipv6() : host.ipv4();
  }

  private List<String> tlsArguments(Host host, String authorityKey) {
    if (certificate == null) {
      return List.of();
    }
    var files = certificate.authority;
    var name = certificate.nameOf.apply(host);
    return List.of(
        "--set=security." + authorityKey + "=" + files.file("ca.pem"),
        "--set=security.cert-path=" + files.file(name + ".pem"),
        "--set=security.key-path=" + files.file(name + ".key"));
  }
}
