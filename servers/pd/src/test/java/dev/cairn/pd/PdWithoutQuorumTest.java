package dev.cairn.pd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.pd.config.PdConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One of three PD members while the other two are down.
final class PdWithoutQuorumTest {
  @TempDir private Path dir;

  /// A supervisor that restarts processes on failed pings must not restart it.
  @Test
  void respondsToPingsAndReportsNoLeader() throws IOException, InterruptedException {
    var founders = "pd=http://127.0.0.1:0,b=http://127.0.0.1:1,c=http://127.0.0.1:2";
    var config =
        PdConfig.of(dir.resolve("pd"), "http://127.0.0.1:0")
            .with("peer-urls", "http://127.0.0.1:0")
            .with("initial-cluster", founders);
    try (var pd = PdServer.start(SystemEnv.create(), config);
        var web = HttpClient.newHttpClient()) {
      assertThat(get(web, pd, "/pd/ping").statusCode()).isEqualTo(200);
      assertThat(get(web, pd, "/pd/api/v1/ping").statusCode()).isEqualTo(200);
      var members = get(web, pd, "/pd/api/v1/members");
      assertThat(members.statusCode()).isEqualTo(503);
      assertThat(members.body()).startsWith("no leader");
      assertThat(members.headers().firstValue("cairn-not-forwarded")).isPresent();
    }
  }

  private static HttpResponse<String> get(HttpClient web, PdServer pd, String path)
      throws IOException, InterruptedException {
    var uri = URI.create("http://" + pd.clientAddress() + path);
    var request = HttpRequest.newBuilder(uri).version(HttpClient.Version.HTTP_1_1).build();
    return web.send(request, HttpResponse.BodyHandlers.ofString());
  }
}
