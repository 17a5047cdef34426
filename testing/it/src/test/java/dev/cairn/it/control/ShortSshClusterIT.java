package dev.cairn.it.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.hosts.NetworkExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `cairn cluster` on hosts with OpenSSH, with one PD, encrypted and under load.
final class ShortSshClusterIT {
  @RegisterExtension static final NetworkExtension NETWORK = new NetworkExtension();
  private static final String WAIT = "--wait=" + RealCluster.DEADLINE.toSeconds() + "s";

  /// It has no other server.
  private static final int HTTP_HOST = 4;

  @AutoClose private final SshSite site = new SshSite(NETWORK.network());

  @Test
  void deploysRemovesAndRestartsAStoreWithoutAClientError() throws Exception {
    site.startHosts(5);
    site.pack("cairn", Builds.current());
    var key = site.createMasterKey("master.key");
    writeTopology(4, site.httpServer(HTTP_HOST));
    site.trust("user");
    assertThat(site.cluster("deploy", "--yes").output()).contains("host key");
    site.trust("host");
    assertThat(site.cluster("deploy", "--yes", WAIT).checkedOutput()).doesNotContain(key);
    site.cluster("prometheus").assertSuccess();

    try (var pd = new PdAdmin(site.host(0), site.credentials("admin"));
        var load =
            StrictLoad.startWithLongTimeouts(
                site.host(0), site.pdAddresses(1), site.issueAppCertificate())) {
      assertThat(pd.get("/config/replicate").path("location-labels").asText()).isEqualTo("host");
      assertThat(pd.store(site.host(1).ipv4()).at("/store/labels").findValuesAsText("value"))
          .containsExactlyInAnyOrder("s1", site.host(1).ipv4());
      refuseHarmfulChanges();
      listTokensAfterALeak();
      useTheHttpServer();
      removeOnlyAfterTheDrain(pd);
      assertThat(site.removedServers(HTTP_HOST)).hasSize(1);
      load.awaitProgress();
      restartOnlyTheChangedStore();
      assertThat(pd.get("/encryption").path("method").asText()).isEqualTo("aes256-ctr");
      assertThat(site.directory(1).resolve("servers/s1/data/KEYS")).exists();
      pd.assertNoLeadersAreEvicted();

      site.assertPrometheusScrapes("pd0", "s0", "s1", "s2");
      load.verify();
    }
    stopNothingInAnotherDirectory();
    destroyOnlyByName();
  }

  private void refuseHarmfulChanges() throws IOException {
    var topology = Files.readString(site.topology());
    var storage = site.topology().resolveSibling("backups");
    var key = Files.writeString(storage.resolveSibling("backup.key"), "ab".repeat(32));
    site.admin(
            1,
            "backup",
            "schedule",
            "set",
            "--storage=" + storage,
            "--retention=90d",
            "--key-file=" + key)
        .assertSuccess();
    var backup = "\n[backup]\nstorage = '" + storage + "'\n";
    var process = pid(0);
    var onlineChanges =
        IntStream.range(0, 4)
            .mapToObj(i -> site.directory(i).resolve("servers/s" + i + "/data/SETTINGS"))
            .toList();
    for (var file : onlineChanges) {
      Files.writeString(file, "coprocessor.region-max-keys=90000000\n");
    }

    Files.writeString(
        site.topology(),
        topology
                .replace("api-version = 2", "api-version = 1")
                .replace(
                    "[store-config]",
                    "[store-config]\ncoprocessor = { region-split-keys = 95000000, region-max-keys = 99000000 }")
            + backup);
    var refused = site.cluster("apply", "--yes", "--wait=1s");
    assertThat(refused.code()).isEqualTo(1);
    assertThat(refused.output())
        .contains(
            "data has api-version = 2",
            "keeps backups for 90d",
            "backups are not encrypted",
            "region-max-keys must not be below",
            "no server was changed");
    assertThat(pid(0)).isEqualTo(process);
    for (var file : onlineChanges) {
      Files.delete(file);
    }

    Files.writeString(
        site.topology(), topology + backup + "retention = '2d'\nkey-file = '" + key + "'");
    assertThat(site.cluster("apply", "--dry-run").checkedOutput())
        .contains("retention from 90d to 2d", "deletes");
    site.admin(1, "backup", "schedule", "remove").assertSuccess();
    Files.writeString(site.topology(), topology);
  }

  private void listTokensAfterALeak() {
    site.admin(1, "token", "create", "intruder").assertSuccess();
    assertThat(site.admin(1, "cert", "revoke", "ab".repeat(32)).checkedOutput())
        .contains("intruder", "cairn token revoke");
  }

  private void useTheHttpServer() {
    site.assertHttpServes(HTTP_HOST);
    var host = site.host(HTTP_HOST);
    assertThat(
            DeployedHttp.post(
                    host, host.ipv4(), site.credentials("prometheus"), "get", "{\"key\":\"http\"}")
                .output())
        .contains("permission_denied");
    assertThat(site.directory(HTTP_HOST).resolve("servers/api/keys")).doesNotExist();
    assertThat(
            site.admin(1, "cert", "revoke", site.credentials("http-server-api").certPath())
                .output())
        .contains("in use by the HTTP server");
  }

  private void stopNothingInAnotherDirectory() throws IOException {
    var topology = Files.readString(site.topology());
    Files.writeString(site.topology(), topology.replace("/root/\"", "/root/other\""));
    for (var command : List.of("stop", "apply")) {
      var result = site.cluster(command, "--dry-run");
      assertThat(result.code()).as(result.output()).isEqualTo(1);
      assertThat(result.output()).contains("check 'directory'");
    }
    Files.writeString(site.topology(), topology);
  }

  private void destroyOnlyByName() {
    assertThat(site.cluster("destroy", "--name=other").output()).contains("nothing was deleted");
    assertThat(site.directory(1).resolve("servers/s1/data/CAIRN")).exists();
    site.cluster("destroy", "--name=root", WAIT).assertSuccess();
    IntStream.range(0, 3).forEach(host -> assertThat(site.directory(host)).isEmptyDirectory());
    assertThat(site.cluster("destroy", "--name=root").output()).contains("have no cluster");
  }

  private void removeOnlyAfterTheDrain(PdAdmin pd) throws IOException {
    var host = site.host(3).ipv4();
    pd.moveReplicaTo(host);
    pd.pauseDraining();
    var process = pid(3);
    writeTopology(3, "");
    // A command can also give up earlier, if another store is not ready for a moment.
    RealCluster.awaiting("a command that waits for the drain")
        .until(
            () -> site.cluster("apply", "--yes", "--wait=1s"),
            apply -> apply.code() == 0 || apply.output().contains(PdAdmin.DRAINING_PAUSED));
    assertThat(site.removedServers(3)).as("removed before the drain").isEmpty();
    assertThat(site.directory(3).resolve("servers/s3/enabled")).exists();
    assertThat(pid(3)).isEqualTo(process);

    pd.resumeDraining();
    site.cluster("apply", "--yes", WAIT).assertSuccess();
    assertThat(pd.state(host)).isEqualTo("Tombstone");
    assertThat(site.directory(3).resolve("servers")).isEmptyDirectory();
    assertThat(site.removedServers(3)).hasSize(1);
    assertThat(site.removedServers(3).getFirst().resolve("data/CAIRN")).exists();
  }

  private void restartOnlyTheChangedStore() throws IOException {
    var before = pid(1);
    writeTopology(3, "[store.s1.config]\nserver.shutdown-wait = '4s'");
    var steps = site.cluster("apply", "--yes", WAIT).checkedOutput().lines().toList();
    assertThat(steps)
        .containsSubsequence(
            "move leaders off s1", "stop s1 for a restart", "start s1", "allow leaders on s1")
        .filteredOn(step -> step.startsWith("stop "))
        .containsOnly("stop s1 for a restart");
    assertThat(pid(1)).isNotEqualTo(before);
    assertThat(site.cluster("apply", "--dry-run").checkedOutput()).contains("no changes");
  }

  private String pid(int store) throws IOException {
    return Files.readString(site.directory(store).resolve("servers/s" + store + "/pid"));
  }

  private void writeTopology(int stores, String more) throws IOException {
    site.writeTopology(
        "cairn",
        1,
        stores,
        Builds.SHORT_TEST_STORE_CONFIG,
        "[encryption]\nmaster-key = 'master.key'\n" + more);
  }
}
