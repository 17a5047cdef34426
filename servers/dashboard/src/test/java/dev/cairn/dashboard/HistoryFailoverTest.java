package dev.cairn.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.pd.LocalMembers;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The dashboard's history among real PD members on local ports.
@Tag("full")
final class HistoryFailoverTest {
  private static final List<String> NAMES = List.of("a", "b", "c");

  @Test
  void theNextLeaderHasTheEventsOfThePreviousOne(@TempDir Path dir)
      throws IOException, InterruptedException {
    try (var members = new LocalMembers(dir);
        var web = HttpClient.newHttpClient()) {
      members.startThree();
      var leader =
          await()
              .atMost(LocalMembers.TIMEOUT)
              .until(
                  () -> NAMES.stream().filter(name -> members.server(name).leads()).toList(),
                  found -> found.size() == 1)
              .getFirst();
      var followers = NAMES.stream().filter(name -> !name.equals(leader)).toList();
      var first = "PD member " + leader + " became the leader";
      var page = "/pd/history?source=0&version=0&cluster=" + members.server(leader).clusterId();
      for (var follower : followers) {
        var copy = members.urls(follower).peer() + page;
        await().atMost(LocalMembers.TIMEOUT).until(() -> get(web, copy).body().contains(first));
      }
      var urls = members.urls(leader);
      assertThat(get(web, urls.peer() + "/pd/history?source=x").statusCode()).isEqualTo(400);
      assertThat(get(web, urls.peer() + "/pd/history?source=0&version=0&cluster=0").body())
          .contains("another cluster");
      assertThat(get(web, urls.client() + page).body()).doesNotContain(first);

      members.stop(leader);
      var events = members.urls(followers.getFirst()).client() + "/dashboard/api/events";
      await()
          .atMost(LocalMembers.TIMEOUT)
          .ignoreExceptions()
          .untilAsserted(() -> {
            var texts =
                new ObjectMapper().readTree(get(web, events).body()).findValuesAsText("text");
            assertThat(texts).contains(first);
            assertThat(texts.getFirst()).endsWith("became the leader").isNotEqualTo(first);
          });
    }
  }

  private static HttpResponse<String> get(HttpClient web, String url)
      throws IOException, InterruptedException {
    return web.send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString());
  }
}
