package dev.cairn.compat.data;

import static dev.cairn.base.format.FormatLevel.LEVEL_1;
import static dev.cairn.base.format.FormatLevel.SUPPORTED;
import static dev.cairn.compat.data.LocalServers.ctl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.client.CairnClient;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.net.port.FreePorts;
import dev.cairn.pd.PdServer;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.server.StoreServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import kvproto.metapb.Store;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The format level with real PDs and stores. A request without a level stands for release 0.1.
@Tag("full")
final class FormatLevelTest {
  private static final String MARK = "format-level=" + SUPPORTED;

  private final Env env = SystemEnv.create();
  private final Path root;

  FormatLevelTest(@TempDir Path root) {
    this.root = root;
  }

  @Test
  void aNewClusterStartsAtTheHighestLevelAndRefusesOlderMembers()
      throws IOException, InterruptedException {
    try (var first = startPd("a", "");
        var store = startStore(first)) {
      assertThat(store.formatGate().active()).isEqualTo(SUPPORTED);
      assertThat(marker("store")).content().contains(MARK, "version=2");
      assertThatThrownBy(() -> registerOldStore(first))
          .hasMessageContainingAll("INCOMPATIBLE_VERSION", "store 900 supports format level 1");
      var join =
          HttpRequest.newBuilder(
                  URI.create("http://" + first.clientAddress() + "/pd/api/v1/members"))
              .POST(
                  HttpRequest.BodyPublishers.ofString(
                      "{\"name\": \"old\", \"peer-urls\": [\"" + FreePorts.nextUrl() + "\"]}"));
      assertThat(send(join)).contains("PD 'old' runs a release older than 0.5");
      assertThatThrownBy(() -> ctl(first, "format-level hold 1"))
          .hasMessageContaining("never lowered");
      assertThatThrownBy(() -> ctl(first, "format-level hold 0"))
          .hasMessageContaining("1 or greater");
      var ready =
          HttpRequest.newBuilder(
              URI.create("http://" + store.statusAddress() + "/ready?level=full&verbose"));
      await()
          .atMost(LocalServers.TIMEOUT)
          .untilAsserted(() -> assertThat(send(ready)).contains("format_level_active"));
    }
    try (var first = startPd("a", "");
        var _ = startPd("b", "http://" + first.clientAddress())) {
      assertThat(marker("a")).content().contains(MARK, "version=3");
      assertThat(marker("b")).content().contains(MARK, "version=3");
    }
  }

  @Test
  void runningMembersMarkTheirDirectoriesBeforeTheLevelIsUsed() throws IOException {
    try (var first = startPd("a", "")) {
      ctl(first, "format-level hold 1");
      try (var store = startStore(first);
          var _ = startPd("b", "http://" + first.clientAddress())) {
        await()
            .atMost(LocalServers.TIMEOUT)
            .until(() -> !ctl(first, "format-level").contains("unknown"));
        assertThat(ctl(first, "format-level"))
            .contains("active 1, required 1, hold 1", store.address().toString());
        assertThat(store.formatGate().active()).isEqualTo(LEVEL_1);
        try (var client = CairnClient.connect(first.clientAddress().toString())) {
          assertThatThrownBy(() -> client.functions().add("count", 1))
              .hasMessageContaining("functions need format level 3");
        }
        var markers = List.of(marker("a"), marker("b"), marker("store"));
        markers.forEach(marker -> assertThat(marker).content().doesNotContain("format-level"));

        ctl(first, "format-level release");
        await().atMost(LocalServers.TIMEOUT).until(() -> store.formatGate().allows(SUPPORTED));
        markers.forEach(marker -> assertThat(marker).content().contains(MARK));
      }
    }
  }

  @Test
  void aFunctionCallWaitsForANewClusterToActivateItsLevel() throws IOException {
    try (var first = startPd("a", "");
        var _ = startPd("b", "http://" + first.clientAddress())) {
      var late = pdConfig("c", "http://" + first.clientAddress());
      PdServer.start(env, late).close();
      try (var store = startStore(first);
          var client =
              CairnClient.builder(first.clientAddress().toString())
                  .timeout(LocalServers.TIMEOUT)
                  .connect();
          var impatient =
              CairnClient.builder(first.clientAddress().toString())
                  .timeout(Duration.ofSeconds(1))
                  .connect();
          var threads = Executors.newVirtualThreadPerTaskExecutor()) {
        var sum = threads.submit(() -> client.functions().add("count", 1));
        await()
            .atMost(LocalServers.TIMEOUT)
            .untilAsserted(() ->
                assertThatThrownBy(() -> impatient.functions().add("other", 1))
                    .hasMessageContaining("waiting for all members to activate format level 3"));
        assertThat(store.formatGate().active()).isEqualTo(LEVEL_1);

        try (var _ = PdServer.start(env, late)) {
          assertThat(sum).succeedsWithin(LocalServers.TIMEOUT).isEqualTo(1L);
        }
      }
    }
  }

  @Test
  void directoriesOfANewerLevelAreRefusedByName() throws IOException {
    Files.createDirectories(root.resolve("b"));
    Files.createDirectories(root.resolve("store"));
    Files.writeString(marker("b"), "kind=pd\nversion=3\nformat-level=99\n");
    Files.writeString(marker("store"), "kind=store\nversion=2\nformat-level=99\n");
    assertThatThrownBy(() -> startPd("b", "").close())
        .hasMessageContaining(root.resolve("b") + " at format level 99");
    try (var pd = startPd("a", "")) {
      assertThatThrownBy(() -> startStore(pd).close())
          .hasMessageContaining(root.resolve("store") + " at format level 99");
    }
  }

  private Path marker(String name) {
    return root.resolve(name).resolve("CAIRN");
  }

  private PdServer startPd(String name, String join) throws IOException {
    return PdServer.start(env, pdConfig(name, join));
  }

  private PdConfig pdConfig(String name, String join) throws IOException {
    var url = FreePorts.nextUrl();
    return LocalServers.pd(root.resolve(name))
        .with("name", name)
        .with("peer-urls", url)
        .with("advertise-peer-urls", url)
        .with("join", join);
  }

  private StoreServer startStore(PdServer pd) {
    return StoreServer.start(env, LocalServers.store(root.resolve("store"), pd, RawFormat.V1));
  }

  private static void registerOldStore(PdServer pd) throws IOException {
    try (var client =
        ClusterConnection.connect(List.of(pd.clientAddress()), LocalServers.TIMEOUT, 1)) {
      var store =
          Store.newBuilder().setId(900).setAddress(URI.create(FreePorts.nextUrl()).getAuthority());
      var _ = PdClient.await(client.pd().putStore(store.build()));
    }
  }

  private static String send(HttpRequest.Builder request) throws IOException, InterruptedException {
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }
  }

  @Test
  void aMemberDoesNotJoinALeaderOfAnOlderRelease() throws IOException {
    var old = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    old.createContext(
        "/pd/api/v1/config/replicate",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange
                .getResponseBody()
                .write("{\"max-replicas\": 3}".getBytes(StandardCharsets.UTF_8));
          }
        });
    old.start();
    try {
      assertThatThrownBy(() -> startPd("a", "http://127.0.0.1:" + old.getAddress().getPort()))
          .hasMessageContaining("the PD leader runs a release older than 0.5");
    } finally {
      old.stop(0);
    }
  }
}
