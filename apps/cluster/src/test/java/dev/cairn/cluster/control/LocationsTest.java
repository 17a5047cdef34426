package dev.cairn.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.cluster.plan.Registration;
import dev.cairn.cluster.plan.Server;
import dev.cairn.cluster.plan.Server.Kind;
import dev.cairn.net.pdapi.StoreResponse.Label;
import dev.cairn.rpc.channel.HostPort;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.tomlj.Toml;

final class LocationsTest {
  @AutoClose private final FakePd pd = new FakePd();
  private final Server member = new Server(Kind.PD, "pd", new HostPort("::1", 1), 2, "data", "");
  private final Server store = new Server(Kind.STORE, "s1", new HostPort("::1", 3), 4, "data", "");
  private final Map<Server, Map<String, String>> settings = new HashMap<>();

  LocationsTest() throws IOException {
    settings.put(member, Map.of());
    settings.put(store, Map.of());
    for (var name : List.of("s2", "s3")) {
      settings.put(new Server(Kind.STORE, name, new HostPort(name, 3), 4, "data", ""), Map.of());
    }
    pd.setMembers(FakePd.member(null));
    pd.setStore("Up", "", new Label("zone", "a"));
  }

  /// Only `member` and `store` are registered.
  private List<String> changes() {
    var registered =
        List.of(member, store).stream()
            .map(server ->
                new Registration(
                    server.kind(), server.key(), server.address(), "1", 0, false, "", true, ""))
            .toList();
    pd.changes.clear();
    new Locations(
            new Topology(settings, Toml.parse(""), Map.of(), null, Encryption.NONE, List.of(), ""),
            server -> Map.of("host", server.address().host()),
            pd.client)
        .differences(new ClusterState("", registered, 0, 0, List.of()))
        .forEach(setting -> setting.change().run());
    return pd.changes;
  }

  @Test
  void storesGetTheirLabelsBeforePdUsesThem() {
    assertThat(changes())
        .containsExactly(
            "/store/1/label {'host':'0--1','name':'s1'}",
            "/config/replicate {'location-labels':'zone,host'}");
  }

  @Test
  void aMemberGetsLabelsOnlyFromAPdThatKeepsThem() {
    pd.setMembers(FakePd.member(Map.of()));
    assertThat(changes()).contains("/members/name/pd/labels {'host':'0--1'}");

    pd.setMembers(FakePd.member(Map.of("host", "0--1")));
    assertThat(changes()).noneMatch(change -> change.startsWith("/members"));
  }

  @Test
  void labelsAndListsOfTheTopologyOverrideDerivedOnes() {
    settings.put(store, Map.of("server.labels.host", "\"own\""));
    settings.put(member, Map.of("replication.location-labels", "[\"rack\", \"host\"]"));
    pd.setReplication("hall,host", false, null);
    pd.setMembers(FakePd.member(Map.of()));

    assertThat(changes())
        .containsExactly(
            "/members/name/pd/labels {'host':'own'}",
            "/store/1/label {'name':'s1'}",
            "/config/replicate {'location-labels':'rack,host'}");
  }

  @Test
  void anAdministratorsOwnListStays() {
    pd.setReplication("hall,host", false, null);
    assertThat(changes()).noneMatch(change -> change.startsWith("/config"));

    pd.setReplication("", true, null);
    assertThat(changes()).isEmpty();
  }
}
