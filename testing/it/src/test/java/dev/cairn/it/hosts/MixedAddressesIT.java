package dev.cairn.it.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.hosts.HostPlacement.Addressing;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// One cluster with mutual TLS and a certificate per host. The first PD member and store listen on
/// all addresses and advertise a name, the second use IPv6, and the third IPv4.
@Tag("soak")
final class MixedAddressesIT {
  @RegisterExtension static final NetworkExtension HOSTS = new NetworkExtension();

  private static final List<Addressing> ADDRESSING =
      List.of(Addressing.NAME, Addressing.IPV6, Addressing.IPV4);

  @AutoClose private static RealCluster cluster;
  private static Host client;
  private static int commands;

  @BeforeAll
  static void start() {
    var hosts =
        new HostPlacement(
            HOSTS.network(), name -> ADDRESSING.get(name.charAt(name.length() - 1) - '1'));
    cluster =
        RealCluster.withStores(3).pds(3).tls("client").on(hosts.withCertificatePerHost()).start();
    cluster.awaitReady();
    client = HOSTS.network().addHost("client");
  }

  /// One test, because its last step leaves servers dead and addresses changed.
  @Test
  void serversAndCommandsReachEveryKindOfAddressAlsoAfterAMove() {
    assertEveryPdForwardsToEveryLeaderWhichReachesEveryServer();
    assertCommandsReachPdAndTheStores();
    assertServersAreFoundAgainWhenTheirNamesGetNewAddresses();
  }

  private static void assertEveryPdForwardsToEveryLeaderWhichReachesEveryServer() {
    for (var leader : cluster.pds()) {
      makeLeader(leader);
      cluster.pds().forEach(MixedAddressesIT::awaitAllReadyOnTheDashboardOf);
    }
  }

  private static void assertCommandsReachPdAndTheStores() {
    var byName = HOSTS.network().hostOf(cluster.pds().get(0)).dnsName() + ":2379";
    var byIpv6 = cluster.pds().get(1).address();
    succeed(byIpv6, "raw", "put", "key", "over IPv6");
    assertThat(succeed(byName, "raw", "get", "key")).contains("over IPv6");
    // The leader's certificate does not list the name by which this request reached a follower.
    makeLeader(cluster.pds().getLast());
    succeed(byName, "ctl", "config", "set", "--store", "all", "slow-log-threshold", "2s");
  }

  private static void assertServersAreFoundAgainWhenTheirNamesGetNewAddresses() {
    var movingPd = cluster.pds().getFirst();
    var stayingPd = cluster.pds().getLast();
    makeLeader(movingPd);
    awaitAllReadyOnTheDashboardOf(stayingPd);

    HOSTS.network().moveToNewAddress(HOSTS.network().hostOf(movingPd));
    HOSTS.network().moveToNewAddress(HOSTS.network().hostOf(cluster.stores().getFirst()));
    // The remaining members of both Raft groups now need those that moved.
    cluster.pds().get(1).process().kill();
    cluster.stores().get(1).process().kill();

    makeLeader(movingPd);
    succeed(stayingPd.address(), "raw", "put", "moved", "yes");
    assertThat(succeed(stayingPd.address(), "raw", "get", "moved")).contains("yes");
  }

  /// Goes through the last member, which must then forward to the new leader.
  private static void makeLeader(Member pd) {
    var asked = cluster.pds().getLast();
    RealCluster.awaiting(pd.name() + " leads")
        .until(
            () -> {
              var _ = asked.post("/pd/api/v1/leader/transfer/" + pd.name(), "");
              return asked.get("/pd/api/v1/leader");
            },
            leader ->
                leader.status() == 200 && leader.json().path("name").asText().equals(pd.name()));
  }

  private static void awaitAllReadyOnTheDashboardOf(Member pd) {
    RealCluster.awaiting("the dashboard of " + pd.name() + " shows all servers ready")
        .untilAsserted(() -> {
          var topology = pd.get("/dashboard/api/topology");
          assertThat(topology.status()).as(topology.body()).isEqualTo(200);
          assertThat(topology.json().findValues("readiness"))
              .hasSize(cluster.members().size())
              .allMatch(readiness -> readiness.path("ready").asBoolean());
        });
  }

  private static String succeed(String pd, String... arguments) {
    var line = cluster.as("client").through(pd).line(arguments);
    line.add("--timeout=" + RealCluster.DEADLINE.toSeconds());
    CairnProcess command = client.cairn("command-" + ++commands, line);
    command.start();
    assertThat(command.awaitExit(RealCluster.DEADLINE)).as(command.output()).isZero();
    return command.output();
  }
}
