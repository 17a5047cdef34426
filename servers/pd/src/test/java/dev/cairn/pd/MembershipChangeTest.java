package dev.cairn.pd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.port.FreePorts;
import dev.cairn.pd.config.PdConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Joins, removals and leader changes among real PD members on local ports.
@Tag("full")
final class MembershipChangeTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Env env = SystemEnv.create();
  private final HttpClient web = HttpClient.newHttpClient();
  private final Map<String, PdConfig> configs = new TreeMap<>();
  private final Map<String, PdServer> running = new TreeMap<>();

  @TempDir private Path dir;

  @AfterEach
  void stop() {
    running.values().forEach(PdServer::close);
    web.close();
  }

  private PdConfig config(String name) {
    return PdConfig.of(dir.resolve(name), FreePorts.nextUrl()).with("name", name);
  }

  private PdServer start(String name, PdConfig config) {
    configs.put(name, config);
    var server = PdServer.start(env, config);
    running.put(name, server);
    return server;
  }

  private void close(String name) {
    Objects.requireNonNull(running.remove(name), name).close();
  }

  private PdConfig configOf(String name) {
    return Objects.requireNonNull(configs.get(name), name);
  }

  private PdServer bootstrap(String name) {
    return start(name, config(name).with("peer-urls", FreePorts.nextUrl()));
  }

  private static PdConfig joining(PdConfig config, String pds) {
    return config.with("peer-urls", FreePorts.nextUrl()).with("join", pds);
  }

  private PdServer join(String name, String... others) {
    var pds = new ArrayList<String>();
    for (var other : others) {
      pds.add(configOf(other).clientUrls());
    }
    return start(name, joining(config(name), String.join(",", pds)));
  }

  private JsonNode send(String method, String pd, String path, String body) {
    var uri = URI.create(configOf(pd).clientUrls() + "/pd/api/v1" + path);
    var request = HttpRequest.newBuilder(uri).method(method, BodyPublishers.ofString(body)).build();
    try {
      return JSON.readTree(web.send(request, BodyHandlers.ofString()).body());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private List<String> voters(String pd) {
    var names = new ArrayList<String>();
    send("GET", pd, "/members", "")
        .path("members")
        .forEach(one -> names.add(one.path("name").asText()));
    names.sort(null);
    return names;
  }

  private void awaitVoters(String pd, String... names) {
    await("members " + List.of(names))
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> voters(pd).equals(List.of(names)));
  }

  private boolean isHealthy(String name) {
    for (var one : send("GET", "a", "/health", "")) {
      if (one.path("name").asText().equals(name)) {
        return one.path("health").asBoolean();
      }
    }
    return false;
  }

  private String awaitLeader() {
    return await("a leader")
        .atMost(TIMEOUT)
        .until(
            () ->
                running.entrySet().stream()
                    .filter(one -> one.getValue().leads())
                    .map(Map.Entry::getKey)
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  /// The leader refuses a removal while it has not just heard from enough other members.
  private void remove(String name) {
    await("the removal of " + name)
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() ->
            assertThat(send("DELETE", "a", "/members/name/" + name, "").asText())
                .isEqualTo("removed, pd: " + name));
  }

  private Throwable awaitFailure(PdServer server) {
    try {
      server.failure().toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      return Objects.requireNonNull(e.getCause());
    }
    throw new AssertionError("the server stopped without a failure");
  }

  @Test
  void clusterGrowsToThreeAndTheFirstMemberLeaves() {
    var a = bootstrap("a");
    long cluster = a.clusterId();
    join("b", "a");
    awaitVoters("a", "a", "b");
    var c = join("c", "b");
    awaitVoters("b", "a", "b", "c");
    assertThat(c.clusterId()).isEqualTo(cluster);
    close("c");
    start("c", configOf("c"));
    await("c to be back").atMost(TIMEOUT).ignoreExceptions().until(() -> isHealthy("c"));
    awaitVoters("a", "a", "b", "c");

    remove("a");
    assertThat(awaitFailure(a)).hasMessageContaining("PD 'a' was removed from its cluster");
    close("a");
    awaitVoters("b", "b", "c");
    assertThat(awaitLeader()).isIn("b", "c");

    assertThatThrownBy(() -> PdServer.start(env, configOf("a")))
        .isInstanceOfSatisfying(
            CairnException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.MEMBER_REMOVED))
        .hasMessageContaining("give --join");
  }

  @Test
  void memberRemovedWhileDownIsNotifiedOnRestart() {
    bootstrap("a");
    join("b", "a");
    awaitVoters("a", "a", "b");
    join("c", "a");
    awaitVoters("a", "a", "b", "c");
    var away = awaitLeader().equals("c") ? "b" : "c";
    close(away);
    await("its absence to be noticed")
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> send("GET", "a", "/health", "").findValuesAsText("health").contains("false"));
    remove(away);
    awaitVoters("a", "a", away.equals("c") ? "b" : "c");
    var back = start(away, configOf(away));
    assertThat(awaitFailure(back)).hasMessageContaining("was removed from its cluster");
  }

  @Test
  void rejectedJoinReportsTheReason() {
    bootstrap("a");
    var taken = configOf("a");
    var another = joining(config("x").with("name", "a"), taken.clientUrls());
    assertThatThrownBy(() -> PdServer.start(env, another))
        .hasMessageContaining(
            "PD 'a' cannot join: PD 'a' at " + taken.peerUrls() + " is already a member");
    var itself = config("y");
    assertThatThrownBy(() -> PdServer.start(env, joining(itself, itself.clientUrls())))
        .hasMessageContaining("--join lists this member's own URL");

    bootstrap("elsewhere");
    close("elsewhere");
    var stray = joining(configOf("elsewhere"), taken.clientUrls());
    assertThatThrownBy(() -> PdServer.start(env, stray))
        .hasMessageContaining("but --join points to cluster");
    assertThat(voters("a")).containsExactly("a");
  }
}
