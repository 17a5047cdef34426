package dev.cairn.it.cluster;

import dev.cairn.it.cluster.Placement.Endpoint;
import dev.cairn.it.cluster.Placement.Port;
import dev.cairn.net.access.PlaintextCheck;
import dev.cairn.rpc.channel.HostPort;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Makes the command lines of a cluster's servers. It starts none of them.
///
/// @param authority null without TLS
record ServerFactory(
    ClusterOptions options,
    Placement placement,
    @Nullable Openssl authority,
    Caller caller,
    ChannelCache channels) {
  /// The PDs that bootstrap the cluster.
  List<Member> firstPds() {
    if (options.pds == 0) {
      return List.of(pd("pd", null, options.pdFlags));
    }
    var peers = new LinkedHashMap<String, Endpoint>();
    var initialCluster = new StringJoiner(",", "--initial-cluster=", "");
    for (int i = 1; i <= options.pds; i++) {
      var name = "pd-" + i;
      peers.put(name, placement.endpoint(name, Port.PEER));
      initialCluster.add(name + "=" + caller.scheme() + peers.get(name).advertised());
    }
    var flags = new ArrayList<>(List.of(initialCluster.toString()));
    flags.addAll(options.pdFlags);
    return peers.keySet().stream().map(name -> pd(name, peers.get(name), flags)).toList();
  }

  Member joiningPd(String name, List<Member> pds) {
    var join = List.of("--join", advertised(pds, caller.scheme()));
    return pd(name, placement.endpoint(name, Port.PEER), join);
  }

  private Member pd(String name, @Nullable Endpoint peer, List<String> flags) {
    var client = placement.endpoint(name, Port.PD);
    var line = new ArrayList<>(List.of("pd", "--name", name));
    line.addAll(listen("client-urls", caller.scheme(), client));
    if (peer != null) {
      line.addAll(listen("peer-urls", caller.scheme(), peer));
    }
    return member(name, line, flags, client, client, peer == null ? client : peer);
  }

  Member store(String name, List<Member> pds, List<String> flags) {
    var grpc = placement.endpoint(name, Port.STORE);
    var status = placement.endpoint(name, Port.STATUS);
    var line = new ArrayList<>(List.of("store", "--pd", advertised(pds, "")));
    line.addAll(listen("addr", "", grpc));
    line.addAll(listen("status-addr", "", status));
    return member(name, line, flags, grpc, status, grpc);
  }

  private static String advertised(List<Member> pds, String scheme) {
    return pds.stream().map(pd -> scheme + pd.advertisedAddress()).collect(Collectors.joining(","));
  }

  private static List<String> listen(String flag, String scheme, Endpoint endpoint) {
    var listen = "--" + flag + "=" + scheme + endpoint.listen();
    return endpoint.listen().equals(endpoint.advertised())
        ? List.of(listen)
        : List.of(listen, "--advertise-" + flag + "=" + scheme + endpoint.advertised());
  }

  private Member member(
      String name,
      List<String> line,
      List<String> flags,
      Endpoint client,
      Endpoint status,
      Endpoint peer) {
    var dataDir = placement.home().resolve(name);
    line.add("--data-dir=" + dataDir);
    if (authority != null) {
      line.addAll(authority.serverFlags(line.getFirst(), placement.certificate(name, authority)));
      if (!options.roles.isEmpty()) {
        line.add("--set=security.roles-path=" + authority.write("roles.toml", options.roles));
      }
    } else if (!PlaintextCheck.isLoopback(HostPort.parse(client.listen(), name).host())) {
      line.add("--set=security.allow-plaintext=true");
    }
    if (options.isAudited) {
      line.add("--set=security.audit-log-path=" + Member.auditLog(dataDir));
    }
    line.addAll(flags);
    var process = placement.process(name, line);
    if (!options.releaseClassPath.isEmpty()) {
      process.useClassPath(options.releaseClassPath);
    }
    channels.addAlias(client.advertised(), client.reachable());
    return new Member(
        process,
        client.reachable(),
        client.advertised(),
        status.reachable(),
        peer.reachable(),
        dataDir,
        caller);
  }
}
