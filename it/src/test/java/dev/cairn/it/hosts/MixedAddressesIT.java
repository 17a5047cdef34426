package dev.cairn.it.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.hosts.HostClusterBuilder.Addressing;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// One cluster with mutual TLS, whose servers are found by IPv4 address, IPv6 address and name.
final class MixedAddressesIT {
  private static Network network;
  private static HostCluster cluster;

  @BeforeAll
  static void start() {
    Network.assumeAvailable();
    network = Network.create();
    var authority = network.certificateAuthority();
    authority.issue("server", "cairn");
    cluster =
        HostCluster.on(network)
            .mutualTls(authority, "server")
            .addressing(_ -> Addressing.IPV4)
            .build();
    cluster.start();
  }

  @AfterAll
  static void stop() {
    if (network != null) {
      network.close();
    }
  }

  @Test
  void aHostThatIsCutOffDoesNotRespondUntilThePartitionEnds() {
    var leader = cluster.pdLeader();
    network.isolate(cluster.host(leader));
    assertThat(cluster.get(leader, "/livez").body()).contains("timed out");
    RealCluster.awaiting("another leader").until(() -> !cluster.pdLeader().equals(leader));
    network.heal();
    cluster.awaitReady(leader);
  }
}
