package dev.cairn.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Registration;
import dev.cairn.cluster.plan.Server;
import dev.cairn.net.pdapi.StoreResponse.Label;
import dev.cairn.rpc.channel.HostPort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.tomlj.Toml;

final class SettingChangesTest {
  private static final String V2 = "storage = { api-version = 2, enable-ttl = true }";
  private static final String STORES = "s1 s2 s3";

  private final Map<Server, Map<String, String>> installed = new HashMap<>();
  private final Map<Server, Map<String, String>> wanted = new HashMap<>();
  private final Set<String> stopped = new TreeSet<>();

  SettingChangesTest() {
    set(installed, "pd " + STORES, "");
    wanted.putAll(installed);
  }

  @Test
  void theFormatOfExistingDataCannotChangeEvenWhileAllIsStopped() {
    set(wanted, STORES, "storage = { api-version = 1, enable-ttl = false }");
    assertThat(findings()).isEmpty();
    set(wanted, STORES, "storage.enable-ttl = true");
    assertThat(findings()).hasSize(3).allMatch(text -> text.startsWith("REFUSAL"));
    set(wanted, STORES, V2);
    stopped.addAll(List.of("s1", "s2", "s3"));
    assertThat(findings()).hasSize(3).allMatch(text -> text.contains("data has api-version = 1"));
  }

  @Test
  void aStoreThatWasGivenAWrongFormatCanOnlyGoBack() {
    set(installed, "s1", V2);
    stopped.add("s1");
    assertThat(findings()).isEmpty();
    set(wanted, STORES, V2);
    assertThat(findings()).hasSize(3);
  }

  @Test
  void theStoresOfANewClusterMustAgree() {
    installed.clear();
    set(wanted, STORES, V2);
    assertThat(findings()).isEmpty();
    set(wanted, "s4", "");
    assertFinding("REFUSAL s4", "s1 has api-version = 2");
  }

  @Test
  void onlyAStoppedOrNewStoreTakesAnotherRaftLogDirectory() {
    set(wanted, "s1 s4", "raft-engine.dir = '/log'");
    set(wanted, "s2", "raft-engine.dir = '/data/raft/'");
    assertFinding("REFUSAL s1", "in /data/raft and not in /log");
    stopped.add("s1");
    assertThat(findings()).isEmpty();
  }

  @Test
  void onlyAnExplicitValueShortensTheLifeOfVersions() {
    set(installed, "pd", "schedule.gc-life-time = '1m'");
    assertThat(findings()).isEmpty();
    set(installed, "pd", "schedule.gc-life-time = '0s'");
    assertFinding("REFUSAL", "from 0s to 10m");
    set(installed, "pd", "schedule.gc-life-time = '1d'");
    set(wanted, "pd", "schedule.gc-life-time = '10m'");
    assertFinding("DELETION", "from 1d to 10m");
    set(wanted, "pd pd2", "schedule.gc-life-time = '24h'");
    set(wanted, "pd3", "");
    assertFinding("REFUSAL", "of pd3 from 1d to 10m");
  }

  @Test
  void anOmissionDeletesNoLogFiles() {
    set(installed, "s1", "log.file = { max-backups = 50, max-days = 9 }");
    assertFinding("REFUSAL", "max-backups of s1 from 50 to 5");
  }

  @Test
  void aStrictPdNeedsExactlyItsLabels() throws IOException {
    set(wanted, "s2", "server.labels.rack = 'r'");
    set(wanted, "s4", "");
    try (var pd = new FakePd()) {
      pd.setStore("Up", "", new Label("zone", "a"), new Label("name", "s"));
      var locations = new Locations(settings().topology(), _ -> Map.of(), pd.client);
      assertThat(locations.refusals(settings(), observe())).isEmpty();
      pd.setReplication("zone", true, null);
      assertThat(locations.refusals(settings(), observe()))
          .map(Finding::server)
          .containsExactly(server("s2"), server("s4"));
    }
  }

  private void assertFinding(String... parts) {
    assertThat(findings()).singleElement().asString().contains(parts);
  }

  private List<String> findings() {
    return Stream.concat(
            new DataLayoutCheck(settings(), observe()).run().stream(),
            new RetentionCheck(settings(), observe()).run().stream())
        .map(finding -> finding.kind() + " " + finding.text())
        .toList();
  }

  private ServerSettings settings() {
    return new ServerSettings(
        new Topology(wanted, Toml.parse(""), Map.of(), null, Encryption.NONE, List.of(), ""),
        installed);
  }

  private Observation observe() {
    var instances = new ArrayList<Instance>();
    var registered = new ArrayList<Registration>();
    for (var server : installed.keySet()) {
      var state = stopped.contains(server.name()) ? Instance.State.STOPPED : Instance.State.RUNNING;
      instances.add(new Instance(server, state, true, false, false, ""));
      registered.add(
          new Registration(
              server.kind(), server.key(), server.address(), "1", 0, false, "", true, ""));
    }
    return new Observation(
        List.copyOf(wanted.keySet()),
        instances,
        new ClusterState("", registered, 0, 0, List.of()),
        List.of());
  }

  private static void set(Map<Server, Map<String, String>> settings, String names, String toml) {
    for (var name : names.split(" ", -1)) {
      settings.put(server(name), TomlText.flatten(Toml.parse(toml)));
    }
  }

  private static Server server(String name) {
    return new Server(
        name.startsWith("pd") ? Server.Kind.PD : Server.Kind.STORE,
        name,
        new HostPort(name, 1),
        2,
        "/data",
        "");
  }
}
