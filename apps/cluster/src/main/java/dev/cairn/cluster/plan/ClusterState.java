package dev.cairn.cluster.plan;

import dev.cairn.rpc.channel.HostPort;
import java.util.List;
import java.util.Optional;

/// What PD says.
///
/// @param outage why PD did not answer, in which case the rest is empty
/// @param underReplicated the Regions that lack a voter, or have fewer than three
/// @param edgeReplicas the learners that each Region should have on edge nodes
/// @param tombstones the addresses of removed stores, and of removed HTTP servers that may still be
///   installed
public record ClusterState(
    String outage,
    List<Registration> servers,
    int underReplicated,
    int edgeReplicas,
    List<HostPort> tombstones) {
  public static ClusterState unknown(String outage) {
    return new ClusterState(outage, List.of(), 0, 0, List.of());
  }

  ClusterState withServers(List<Registration> others) {
    return new ClusterState(outage, others, underReplicated, edgeReplicas, tombstones);
  }

  public boolean isKnown() {
    return outage.isEmpty();
  }

  public Optional<Registration> find(Server server) {
    return servers.stream()
        .filter(each ->
            each.key().equals(server.key())
                && (each.kind() == Server.Kind.HTTP) == server.isHttp()
                && each.address().host().equals(server.address().host()))
        .findAny();
  }
}
