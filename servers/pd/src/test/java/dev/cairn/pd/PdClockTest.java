package dev.cairn.pd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.OffsetClock;
import dev.cairn.net.port.FreePorts;
import dev.cairn.pd.config.PdConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a PD reports after its wall clock was set back.
final class PdClockTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @Test
  void theSkewIsReportedAndPdStaysInService(@TempDir Path dir)
      throws IOException, InterruptedException {
    var system = SystemEnv.create();
    var clock = new OffsetClock(system.clock());
    var env = new Env(clock, system.random(), system.disk(), system.loops());
    try (var pd = PdServer.start(env, PdConfig.of(dir, FreePorts.nextUrl()))) {
      awaitStatus(pd, "/ready?level=advisory", 200);
      clock.shiftWallClock(Duration.ofSeconds(-86_500));
      awaitStatus(pd, "/ready/clock", 503);
      awaitStatus(pd, "/ready?level=full", 200);
      assertThat(get(pd, "/ready?level=full").body())
          .containsPattern("^ok\nwarning: clock: the wall clock is 86\\d{3} s behind");
      assertThat(get(pd, "/ready").body()).isEqualTo("ok\n");
      assertThat(get(pd, "/metrics").body())
          .containsPattern("\ncairn_tso_clock_skew_seconds 86\\d{3}\\.");
      clock.shiftWallClock(Duration.ofSeconds(86_500));
      awaitStatus(pd, "/ready?level=advisory", 200);
    }
  }

  private static void awaitStatus(PdServer pd, String path, int status) {
    await().atMost(TIMEOUT).until(() -> get(pd, path).statusCode() == status);
  }

  private static HttpResponse<String> get(PdServer pd, String path)
      throws IOException, InterruptedException {
    var uri = URI.create("http://" + pd.clientAddress() + path);
    try (var http = HttpClient.newHttpClient()) {
      return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }
  }
}
