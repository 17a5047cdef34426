package dev.cairn.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.cairn.pd.LocalMembers;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the dashboard on several PD members.
@Tag("full")
final class DashboardMembersTest {
  private static final String ALLOW_ORIGIN = "access-control-allow-origin";

  @TempDir private Path dir;

  @Test
  void aFollowerServesFilesItselfAndForwardsTheApi() {
    try (var members = new LocalMembers(dir)) {
      members.startThree();
      var leader = awaitLeader(client(members, "a"));
      var followers = Stream.of("a", "b", "c").filter(name -> !name.equals(leader)).toList();
      var follower = client(members, followers.getFirst());
      var origin = members.urls(followers.getLast()).client();

      var response = follower.send("GET", "/dashboard/api/overview", "Origin", origin);
      assertThat(response.headers().allValues(ALLOW_ORIGIN)).containsExactly(origin);
      assertThat(response.headers().allValues("content-security-policy"))
          .singleElement()
          .asString()
          .contains(origin, members.urls(leader).client());
      assertThat(follower.view("topology").at("/meta/leader").asText()).isEqualTo(leader);
      await()
          .atMost(LocalMembers.TIMEOUT)
          .untilAsserted(() -> {
            var pds = follower.view("topology").path("pds");
            assertThat(pds).hasSize(3).allMatch(pd -> pd.at("/readiness/ready").asBoolean());
            assertThat(pds).allMatch(pd -> !pd.at("/readiness/checks").isEmpty());
          });

      members.stop(followers.getLast());
      await()
          .atMost(LocalMembers.TIMEOUT)
          .untilAsserted(() ->
              assertThat(follower.view("overview").path("reasons").findValuesAsText("text"))
                  .contains(
                      "PD member " + followers.getLast() + " does not respond to the leader"));

      members.stop(leader);
      await()
          .atMost(LocalMembers.TIMEOUT)
          .until(() -> follower.send("GET", "/dashboard/api/overview").statusCode() == 503);
      assertThat(follower.send("GET", "/dashboard/assets/uplot/uPlot.min.css").statusCode())
          .isEqualTo(200);
    }
  }

  @Test
  void aFollowerThatRedactsKeysAsksTheLeaderToDoSo() {
    try (var members = new LocalMembers(dir)) {
      var first = LocalMembers.Urls.free();
      members.start(members.config("a", first, "", ""));
      members.start(
          members
              .config("b", LocalMembers.Urls.free(), "", first.client())
              .with("security.redact-info-log", "true"));
      members.awaitMembers("a", "b");

      var forwarded = client(members, "b").view("overview").path("meta");
      assertThat(forwarded.path("leader").asText()).isEqualTo("a");
      assertThat(forwarded.path("redacted").asBoolean()).isTrue();
      assertThat(client(members, "b").error("regions?q=k", 400)).contains("redacted");
      assertThat(client(members, "a").view("overview").at("/meta/redacted").asBoolean()).isFalse();
    }
  }

  private static DashboardClient client(LocalMembers members, String name) {
    return new DashboardClient(members.server(name).clientAddress());
  }

  private static String awaitLeader(DashboardClient client) {
    await()
        .atMost(LocalMembers.TIMEOUT)
        .until(() -> client.send("GET", "/dashboard/api/overview").statusCode() == 200);
    return client.view("overview").at("/meta/leader").asText();
  }
}
