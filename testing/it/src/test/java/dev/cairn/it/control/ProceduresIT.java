package dev.cairn.it.control;

import static dev.cairn.it.cluster.RealCluster.awaiting;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.backup.storage.S3Server;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import dev.cairn.client.Range;
import dev.cairn.it.cluster.CairnClients;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.hosts.NetworkExtension;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The procedures of docs/operate/cluster.md under load, on a cluster that the previous release has
/// deployed. Three hosts in three zones have a PD member and a store each, and host 0 has a second
/// store. The load runs on host 3.
@Tag("soak")
final class ProceduresIT {
  @RegisterExtension static final NetworkExtension NETWORK = new NetworkExtension();

  private static final int MEMBERS = 3;

  /// The last raw writes before a time may be dated after it. These are those of two seconds.
  private static final int RAW_MARGIN = 20;

  private final Path home = NETWORK.network().home();
  @AutoClose private final SshSite site = new SshSite(NETWORK.network());

  @Test
  void noWriteIsLostAndEachRegionKeepsAMajority(TestReporter reporter) throws Exception {
    site.startHosts(4);
    deployWithTheOldRelease();
    try (var s3 = S3Server.start(home, NETWORK.network().testJvm().ipv4());
        var pd = new PdAdmin(site.host(1), site.credentials("admin"));
        var load =
            StrictLoad.startRepeating(
                site.host(3), site.pdAddresses(MEMBERS), site.issueAppCertificate())) {
      splitAndPutAMajorityOnOneHost(pd);
      upgrade(s3, pd);
      assertThat(load.repeats()).as("unknown outcomes during the upgrade").isEmpty();

      // Each of these three faults can leave the write that is under way without an outcome.
      killTheHostWithTwoStores(pd, load);
      reporter.publishEntry("after the kill", load.repeats().toString());
      replaceAWipedDisk(pd);
      reporter.publishEntry("after the wiped disk", load.repeats().toString());
      replaceAReinstalledHost(pd);
      var repeats = load.repeats();
      reporter.publishEntry("after the reinstallation", repeats.toString());
      assertThat(repeats).hasSizeLessThanOrEqualTo(3);

      maintainAHost(load);
      restartAServer();
      assertThat(load.repeats()).as("unknown outcomes during planned stops").isEqualTo(repeats);
      site.cluster("prometheus").assertSuccess();
      site.assertPrometheusScrapes("pd0", "pd1", "pd2", "s0", "s1", "s2", "s3");
      restoreToATime(s3, load);
      pd.assertNoLeadersAreEvicted();
      load.verify();
    }
    destroyWithADeadHost();
  }

  private void destroyWithADeadHost() {
    site.kill(0);
    assertThat(site.cluster("destroy", "--name=root").output()).contains("nothing was deleted");
    assertThat(site.cluster("destroy", "--name=root", "--skip-unreachable").checkedOutput())
        .contains("except on " + site.host(0).ipv4());
    assertThat(site.directory(1)).isEmptyDirectory();
  }

  private void deployWithTheOldRelease() throws IOException {

    writeTopology("old", "");
    site.deployWithTheOldRelease();
  }

  /// The old release ignores the zones, so PD accepts such a placement.
  private void splitAndPutAMajorityOnOneHost(PdAdmin pd) {
    admin(
        "ctl",
        "split",
        "--txn",
        "x\\x00\\x00\\x0000000100",
        "x\\x00\\x00\\x0000000400",
        "x\\x00\\x00\\x0000001000");
    awaiting("a Region with two voters on one host")
        .until(() -> {
          if (mostVotersOnOneHost(pd) > 1) {
            return true;
          }
          pd.tryToMoveLastRegionTo(
              List.of(storeId(pd, "s0"), storeId(pd, "s3"), storeId(pd, "s1")));
          return false;
        });
  }

  private void upgrade(S3Server s3, PdAdmin pd) throws IOException {
    site.pack("new", Builds.current());

    writeTopology(
        "new", "[backup]\nstorage = '" + s3.url("scheduled") + "'\nflush-interval = '5s'");
    site.cluster("upgrade", "--yes").assertSuccess();
    assertThat(pd.get("/config/replicate").path("location-labels").asText()).isEqualTo("zone,host");
    awaitThatAnyZoneCanBeLost(pd);
    awaiting("a verified backup").until(() -> pd.get("/backup-schedule").hasNonNull("last_backup"));
  }

  private void killTheHostWithTwoStores(PdAdmin pd, StrictLoad load) {
    site.kill(0);
    load.awaitProgress();
    assertThat(mostVotersOnOneHost(pd)).isEqualTo(1);
    awaiting("PD knows that no further host can be lost")
        .until(() -> pd.get("/fault-tolerance").at("/host/survives").asText().equals("no"));
    assertThat(site.admin(MEMBERS, "status").output()).contains("degraded", "s0", "s3");
    load.awaitProgress();

    site.boot(0);
    site.cluster("apply", "--yes").assertSuccess();
    awaitThatAnyZoneCanBeLost(pd);
  }

  private void replaceAWipedDisk(PdAdmin pd) {
    long old = storeId(pd, "s2");
    assertThat(site.clusterOn(List.of("s2"), "replace", "--yes").output()).contains("s2 is ready");
    Member.deleteTree(site.directory(2).resolve("servers/s2/data"));

    site.clusterOn(List.of("s2"), "replace", "--yes").assertSuccess();

    assertThat(storeId(pd, "s2")).isNotEqualTo(old);
    assertThat(pd.regions())
        .allSatisfy(region ->
            assertThat(voters(region)).hasSizeGreaterThanOrEqualTo(3).doesNotContain(old));
    awaitThatAnyZoneCanBeLost(pd);
  }

  private void replaceAReinstalledHost(PdAdmin pd) throws IOException {
    site.kill(0);
    Member.deleteTree(site.directory(0));
    site.boot(0);
    assertThat(site.cluster("apply", "--yes").output()).contains("cairn cluster replace");

    site.clusterOn(List.of(site.host(0).ipv4()), "replace", "--yes").assertSuccess();

    awaitThatAnyZoneCanBeLost(pd);
  }

  private void maintainAHost(StrictLoad load) {
    var host = List.of(site.host(0).ipv4());
    site.clusterOn(host, "maintenance", "start", "--yes").assertSuccess();
    load.awaitProgress();
    assertThat(site.cluster("apply", "--yes").output()).contains("stopped for maintenance");
    assertThat(site.clusterOn(List.of(site.host(2).ipv4()), "maintenance", "start", "--yes").code())
        .isEqualTo(1);
    site.clusterOn(host, "maintenance", "end", "--yes").assertSuccess();
  }

  private void restartAServer() {
    assertThat(site.clusterOn(List.of("s2"), "restart", "--yes").checkedOutput().lines())
        .containsSubsequence("stop s2 for a restart", "start s2", "allow leaders on s2");
    assertThat(site.clusterOn(List.of("s2"), "logs").checkedOutput()).isNotBlank();
  }

  private void restoreToATime(S3Server s3, StrictLoad load) {
    var tls = site.credentials("app");
    try (var source =
            CairnClients.patient(site.pdAddresses(MEMBERS))
                .tls(Path.of(tls.caPath()), Path.of(tls.certPath()), Path.of(tls.keyPath()))
                .keyspace("DEFAULT")
                .connect();
        var target = RealCluster.withStores(3).apiV2().inProcess().build()) {
      var then = source.txn().snapshot();
      var expected = values(then.scan(Range.all()));
      load.awaitProgress();
      admin("log", "flush");
      target.start();

      target
          .cairn(
              "restore",
              "point",
              // PD may move a leader at that time, which leaves a gap of raw data.
              "--allow-incomplete",
              "--storage=" + s3.url("scheduled"),
              "--to=" + then.timestamp())
          .assertSuccess();

      try (CairnClient restored = target.cairnClient().keyspace("DEFAULT").connect()) {
        assertThat(values(restored.txn().snapshot().scan(Range.all())))
            .isNotEmpty()
            .isEqualTo(expected);
        // The load writes each raw key just before the transactional one.
        assertThat(values(restored.raw().scan(Range.all())))
            .containsAll(expected.subList(0, expected.size() - RAW_MARGIN))
            .hasSizeLessThanOrEqualTo(expected.size() + 1);
      }
    }
    admin("backup", "schedule", "status");
  }

  private static List<String> values(Iterable<KeyValue> pairs) {
    var values = new ArrayList<String>();
    pairs.forEach(pair -> values.add(pair.valueString()));
    return values;
  }

  private void awaitThatAnyZoneCanBeLost(PdAdmin pd) {
    awaiting("any zone can be lost")
        .untilAsserted(() -> {
          var answer = pd.get("/fault-tolerance");
          assertThat(answer.findValuesAsText("survives")).as("%s", answer).containsOnly("yes");
          assertThat(mostVotersOnOneHost(pd)).isEqualTo(1);
        });
  }

  private static long mostVotersOnOneHost(PdAdmin pd) {
    Map<Long, String> hosts =
        pd.get("/stores?state=0&state=1&state=2")
            .path("stores")
            .valueStream()
            .collect(
                toMap(
                    store -> store.at("/store/id").asLong(),
                    store -> store.at("/store/address").asText().replaceFirst(":.*", "")));
    return pd.regions().stream()
        .flatMap(region ->
            voters(region).stream().collect(groupingBy(hosts::get, counting())).values().stream())
        .reduce(0L, Math::max);
  }

  private static List<Long> voters(JsonNode region) {
    return region
        .path("peers")
        .valueStream()
        .filter(peer -> !peer.path("is_learner").asBoolean())
        .map(peer -> peer.path("store_id").asLong())
        .toList();
  }

  private long storeId(PdAdmin pd, String name) {
    var address =
        name.equals("s3")
            ? site.host(0).ipv4() + ":20161"
            : site.host(Integer.parseInt(name.substring(1))).ipv4() + ":20160";
    return pd.get("/stores")
        .path("stores")
        .valueStream()
        .filter(store -> store.at("/store/address").asText().equals(address))
        .mapToLong(store -> store.at("/store/id").asLong())
        .max()
        .orElseThrow();
  }

  private void admin(String... arguments) {
    site.admin(MEMBERS, arguments).assertSuccess();
  }

  private void writeTopology(String release, String more) throws IOException {
    var text = new StringBuilder();
    text.append(
        "[store.s3]\nhost = '%s'\nport = 20161\nstatus-port = 20181\n"
            .formatted(site.host(0).ipv4()));
    IntStream.range(0, 4)
        .forEach(store ->
            text.append(
                "[store.s%d.config]\nserver.labels.zone = 'z%d'\n".formatted(store, store % 3)));
    site.writeTopology(release, MEMBERS, 3, Builds.SHORT_TEST_STORE_CONFIG, text + more);
  }
}
