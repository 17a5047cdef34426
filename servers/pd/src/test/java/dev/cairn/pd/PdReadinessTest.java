package dev.cairn.pd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.BlockableLoops;
import dev.cairn.net.port.FreePorts;
import dev.cairn.pd.config.PdConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A second PD member reports stalled or failed threads at `/ready`. `ReadyIT` covers the other
/// checks.
@Tag("full")
final class PdReadinessTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /// Above the lag that counts as normal.
  private static final int CHANGES = 200;

  private final HttpClient web = HttpClient.newHttpClient();
  private final BlockableLoops threads = new BlockableLoops(SystemEnv.create().loops());
  private final PdServer first;
  private final PdServer second;

  PdReadinessTest(@TempDir Path dir) throws IOException {
    var system = SystemEnv.create();
    var founder =
        PdConfig.of(dir.resolve("a"), FreePorts.nextUrl()).with("peer-urls", FreePorts.nextUrl());
    first = PdServer.start(system, founder.with("name", "a"));
    var joining =
        PdConfig.of(dir.resolve("b"), FreePorts.nextUrl())
            .with("peer-urls", FreePorts.nextUrl())
            .with("join", founder.clientUrls());
    second =
        PdServer.start(
            new Env(system.clock(), system.random(), system.disk(), threads),
            joining.with("name", "b"));
    awaitStatus("/ready?level=full", 200);
  }

  @AfterEach
  void stop() {
    second.close();
    first.close();
    web.close();
  }

  private HttpResponse<String> get(String path) {
    return send(request(second, path));
  }

  private static HttpRequest.Builder request(PdServer pd, String path) {
    return HttpRequest.newBuilder(URI.create("http://" + pd.clientAddress() + path));
  }

  private HttpResponse<String> send(HttpRequest.Builder request) {
    try {
      return web.send(request.build(), BodyHandlers.ofString());
    } catch (IOException | InterruptedException failed) {
      throw new AssertionError(failed);
    }
  }

  private void awaitStatus(String path, int status) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          var response = get(path);
          assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        });
  }

  /// Stalls the second member's apply thread and commits changes through the first. A pause can
  /// cause an election, which the stalled member may win; then this releases the thread and returns
  /// nothing.
  private Optional<CountDownLatch> tryToMakeSecondLag() {
    var held = threads.block("pd-apply-0");
    for (int i = 0; i < CHANGES; i++) {
      if (!post("/pd/api/v1/config", "{\"max-replicas\": %d}".formatted(1 + i % 2))) {
        held.countDown();
        await().atMost(TIMEOUT).until(() -> post("/pd/api/v1/leader/transfer/a", ""));
        return Optional.empty();
      }
    }
    return Optional.of(held);
  }

  /// Returns whether the request to the first member succeeded.
  private boolean post(String path, String body) {
    var request =
        request(first, path).timeout(Duration.ofSeconds(10)).POST(BodyPublishers.ofString(body));
    return web.sendAsync(request.build(), BodyHandlers.discarding())
        .handle((response, failure) -> failure == null && response.statusCode() == 200)
        .join();
  }

  @Test
  void laggingMemberIsNotReady() {
    var held =
        await()
            .atMost(TIMEOUT.multipliedBy(3))
            .until(this::tryToMakeSecondLag, Optional::isPresent)
            .orElseThrow();
    try {
      awaitStatus("/ready/caught-up", 503);
      awaitStatus("/ready", 200);
      assertThat(get("/ready?level=full").body()).contains("still catching up");
    } finally {
      held.countDown();
    }
    awaitStatus("/ready?level=full", 200);
  }

  @Test
  void stalledThreadIsReported() {
    var held = threads.block("pd-leader");
    try {
      awaitStatus("/ready/threads", 503);
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(get("/ready/threads").body()).contains("pd-leader for "));
    } finally {
      held.countDown();
    }
    awaitStatus("/ready?level=full", 200);
  }

  @Test
  void fatalErrorIsReported() {
    threads
        .named("pd-poll-0")
        .execute(() -> {
          throw new IllegalStateException("a bug");
        });
    awaitStatus("/ready/service", 503);
    awaitStatus("/ready", 503);
    assertThat(get("/livez").statusCode()).isEqualTo(503);
    assertThat(get("/livez").body()).contains("a bug");
  }
}
