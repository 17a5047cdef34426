package dev.cairn.pd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// PD members as TiDB Operator v1 starts, restarts and watches them.
@Tag("full")
final class TidbOperatorTest {
  private static final String READY = "/pd/api/v2/ready";

  @Test
  void allMembersRestartWithoutDiscovery(@TempDir Path dir)
      throws IOException, InterruptedException {
    var a = LocalMembers.Urls.free();
    var b = LocalMembers.Urls.free();
    try (var members = new LocalMembers(dir);
        var web = HttpClient.newHttpClient()) {
      members.start(members.config("a", a, "a=" + a.peer(), ""));
      members.start(members.config("b", b, "", a.client()));
      await()
          .atMost(LocalMembers.TIMEOUT)
          .untilAsserted(() ->
              assertThat(get(web, b, "/pd/api/v1/members").body())
                  .contains(b.client())
                  .doesNotContain("learners"));
      var stores = get(web, b, "/pd/api/v1/stores");
      assertThat(stores.statusCode()).isEqualTo(500);
      assertThat(stores.body())
          .endsWith("TiKV cluster not bootstrapped, please start TiKV first\"\n");
      long cluster = members.server("a").clusterId();
      members.stop("b", "a");

      // With this directory, the start script passes neither --initial-cluster nor --join.
      assertThat(dir.resolve("a/member/wal")).isDirectory();
      assertThat(dir.resolve("b/member/wal")).isDirectory();
      members.start(members.config("b", b, "", ""));
      assertThat(get(web, b, READY).statusCode()).as("without a majority").isEqualTo(500);
      members.start(members.config("a", a, "", ""));
      members.awaitMembers("a", "b");
      assertThat(members.server("b").clusterId()).isEqualTo(cluster);
      await()
          .atMost(LocalMembers.TIMEOUT)
          .untilAsserted(() -> {
            assertThat(get(web, a, READY).statusCode()).isEqualTo(200);
            assertThat(get(web, b, READY + "?verbose").body())
                .isEqualTo("{\"region_loaded\": true}\n");
          });
    }
  }

  private static HttpResponse<String> get(HttpClient web, LocalMembers.Urls member, String path)
      throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder(URI.create(member.client() + path))
            .version(HttpClient.Version.HTTP_1_1);
    return web.send(request.build(), BodyHandlers.ofString());
  }
}
