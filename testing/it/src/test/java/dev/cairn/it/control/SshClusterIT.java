package dev.cairn.it.control;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.hosts.NetworkExtension;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.tls.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.GetRequest;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `cairn cluster` on hosts with OpenSSH, under load, with a log backup, killed commands and an
/// upgrade from the previous release.
@Tag("soak")
final class SshClusterIT {
  @RegisterExtension static final NetworkExtension NETWORK = new NetworkExtension();
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  private final Path home = NETWORK.network().home();
  @AutoClose private final SshSite site = new SshSite(NETWORK.network());

  @Test
  void deploysGrowsShrinksAndUpgradesWithoutAClientError() throws Exception {
    site.startHosts(5);
    site.pack("old", Builds.released());
    site.pack("new", Builds.current());
    write("old", 3, 3, "");
    assertThat(site.cluster("apply", "--yes").output()).contains("'cairn cluster deploy' creates");
    assertThat(site.cluster("deploy", "--dry-run").checkedOutput())
        .contains("install and start s2");
    assertThat(home.resolve("certs")).doesNotExist();
    assertThat(site.directory(0)).isEmptyDirectory();
    killAndResume("deploy", "start pd1 as");
    admin("log", "start", "--storage=" + home.resolve("log"));
    try (var pd = new PdAdmin(site.host(0), site.credentials("admin"));
        var load = StrictLoad.start(site.host(4), pd(), site.issueAppCertificate())) {
      growAndShrink(pd);
      upgradeAndAddAnEdgeNode();
      load.verify();
      pd.assertNoLeadersAreEvicted();
      assertEdgeNodeServes(pd);
    }
    stopAndStartWithoutADisk();
  }

  private void growAndShrink(PdAdmin pd) throws IOException {
    write("old", 4, 5, "");
    killAndResume("apply", "\nstart s4");
    pd.moveReplicaTo(site.host(4).ipv4());
    write("old", 3, 3, "");
    killAndResume("apply", "remove s4 from the cluster\n");
    assertThat(site.removedServers(4))
        .singleElement()
        .matches(directory -> Files.exists(directory.resolve("data/CAIRN")));
  }

  private void upgradeAndAddAnEdgeNode() throws IOException {
    write("old", 3, 3, "[pd-config]\nnmae = 1");
    assertThat(site.cluster("apply", "--yes").output())
        .containsPattern("topology.toml:\\d+: unknown key")
        .contains("no server was changed");
    write("new", 3, 3, "[edge.e0]\nhost = '" + site.host(4).ipv4() + "'");
    assertThat(site.cluster("apply", "--yes").output()).contains("cairn cluster upgrade");
    killAndResume("upgrade", "wait: s1: stopping");
    RealCluster.awaiting("the new level")
        .until(() -> admin("ctl", "format-level").contains("active " + FormatLevel.SUPPORTED));
  }

  private void assertEdgeNodeServes(PdAdmin pd) {
    var edge = pd.store(site.host(4).ipv4());
    RealCluster.awaiting("learners")
        .untilAsserted(() ->
            assertThat(pd.regions())
                .isNotEmpty()
                .allSatisfy(region ->
                    assertThat(region.path("peers"))
                        .hasSize(4)
                        .allMatch(peer ->
                            peer.path("is_learner").asBoolean()
                                == peer.path("store_id").equals(edge.at("/store/id")))));
    admin("txn", "put", "--keyspace=DEFAULT", "last", "kept");
    assertStaleReadAtEdge(edge.at("/store/id").asLong(), edge.at("/store/address").asText());
  }

  private void stopAndStartWithoutADisk() throws IOException {
    site.cluster("stop", "--yes").assertSuccess();
    assertThat(site.cluster("status").code()).isEqualTo(1);
    var data = site.directory(0).resolve("servers/s0/data");
    Files.move(data, home.resolve("unmounted"));
    assertThat(site.cluster("apply", "--yes", "--wait=1s").code()).isEqualTo(1);
    assertThat(site.cluster("status").output()).contains("has lost its data");
    Files.move(home.resolve("unmounted"), data);
    site.cluster("apply", "--yes").assertSuccess();
    assertThat(admin("txn", "get", "--keyspace=DEFAULT", "last")).contains("kept");
  }

  private void assertStaleReadAtEdge(long store, String address) {
    var tls = Tls.once(site.credentials("app"));
    try (var cluster =
        ClusterConnection.connect(List.of(pd().split(",", -1)), RealCluster.DEADLINE, 1, tls)) {
      var key = ByteString.copyFromUtf8("x\0\0\0last");
      var region =
          PdClient.await(
                  cluster
                      .pd()
                      .scanRegions(
                          ByteString.copyFrom(MemComparable.encode(key.toByteArray())),
                          ByteString.EMPTY,
                          1))
              .getFirst()
              .getRegion();
      var get =
          GetRequest.newBuilder().setKey(key).setVersion(PdClient.await(cluster.pd().timestamp()));
      get.getContextBuilder()
          .setApiVersion(APIVersion.V2)
          .setStaleRead(true)
          .setRegionId(region.getId())
          .setRegionEpoch(region.getRegionEpoch())
          .setPeer(
              region.getPeersList().stream()
                  .filter(peer -> peer.getStoreId() == store)
                  .findAny()
                  .orElseThrow());
      var edge = TikvGrpc.newBlockingStub(cluster.channels().channel(address));
      RealCluster.awaiting("a stale read at the edge node")
          .untilAsserted(
              () -> assertThat(edge.kvGet(get.build()).toString()).contains("value: \"kept\""));
    }
  }

  private void killAndResume(String command, String killAt) {
    var line = new ArrayList<>(Builds.current());
    line.addAll(List.of("cluster", command, "--yes", site.topology().toString()));
    try (var first = ExternalProgram.start(line.toArray(String[]::new))) {
      if (command.equals("upgrade")) {
        first.awaitOutput("Plan:");
        assertThat(site.cluster("stop", "--yes").output())
            .contains("another 'cairn cluster' command");
      }
      RealCluster.awaiting(killAt)
          .atMost(TIMEOUT)
          .until(() -> first.hasExited() || first.output().contains(killAt));
      assertThat(first.isAlive()).as(first.output()).isTrue();
      first.kill();
    }
    try (var second = ExternalProgram.start(line.toArray(String[]::new))) {
      second.awaitSuccess(TIMEOUT);
    }
  }

  private String admin(String... arguments) {
    return site.admin(3, arguments).checkedOutput();
  }

  private String pd() {
    return site.pdAddresses(3);
  }

  private void write(String release, int members, int stores, String more) throws IOException {
    site.writeTopology(release, members, stores, Builds.STORE_CONFIG, more);
  }
}
