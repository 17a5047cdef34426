package dev.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.net.port.FreePorts;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.testing.FakePd;
import dev.cairn.server.config.StoreServerConfig;
import io.grpc.Status;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The start of a store that has its process to itself, while PD fails.
@Tag("full")
final class PdWaitTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Duration CALL_TIMEOUT = Duration.ofMillis(300);

  @AutoClose private final FakePd pd = new FakePd();
  private final HostPort status = new HostPort("127.0.0.1", FreePorts.next());
  private final StoreServerConfig config;

  PdWaitTest(@TempDir Path root) {
    var base =
        StoreServerConfig.DEFAULT
            .withAddresses(new HostPort("127.0.0.1", 0), status)
            .withPdEndpoints(List.of(pd.address()))
            .withDataDir(root);
    var timeout = "pd.call-timeout = \"" + CALL_TIMEOUT.toMillis() + "ms\"";
    config = ConfigBinder.bind(base, ConfigSource.toml("test", timeout));
  }

  private CompletableFuture<StoreServer> start() {
    return CompletableFuture.supplyAsync(
        () -> StoreServer.start(SystemEnv.create(), config),
        task -> Thread.ofPlatform().daemon().start(task));
  }

  @Test
  void everyStepOfTheStartOutlastsAnOutage()
      throws ExecutionException, InterruptedException, TimeoutException {
    var steps =
        List.of("GetMembers", "AllocID", "IsBootstrapped", "Bootstrap", "GetStore", "PutStore");
    var calls = steps.stream().map(_ -> new AtomicInteger()).toList();
    var current = new AtomicInteger();
    pd.faults =
        method -> {
          int step = steps.indexOf(method);
          if (step < current.get()) {
            return Status.OK;
          }
          calls.get(step).incrementAndGet();
          return Status.UNAVAILABLE;
        };
    var starting = start();
    for (var failed : calls) {
      await().atMost(TIMEOUT).until(() -> failed.get() > 0 || starting.isDone());
      assertStillWaiting(starting);
      current.incrementAndGet();
    }
    try (var store = starting.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      assertThat(pd.stores).containsOnlyKeys(store.storeId());
      await().atMost(TIMEOUT).until(() -> get("/ready").startsWith("200"));
    }
  }

  @Test
  void aStoreWithDataWaitsAndItsProbesSayWhy()
      throws ExecutionException, IOException, InterruptedException, TimeoutException {
    long id;
    try (var first = start().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      id = first.storeId();
    }
    pd.faults = _ -> Status.UNAVAILABLE.withDescription("out for a test");
    var starting = start();
    await()
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() ->
            assertThat(get("/ready"))
                .startsWith("503")
                .contains("waiting for PD", pd.address(), "out for a test"));
    assertStillWaiting(starting);
    assertThat(get("/livez")).startsWith("200");
    pd.faults = _ -> Status.OK;
    try (var store = starting.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      assertThat(store.storeId()).isEqualTo(id);
    }
  }

  @Test
  void anOutageRightAfterTheRegistrationDoesNotEndTheStart()
      throws ExecutionException, InterruptedException, TimeoutException {
    pd.faults = _ -> pd.registrations.get() == 0 ? Status.OK : Status.UNAVAILABLE;
    var starting = start();
    await().atMost(TIMEOUT).until(() -> pd.registrations.get() > 0);
    await()
        .atMost(TIMEOUT)
        .during(CALL_TIMEOUT.multipliedBy(2))
        .failFast(() -> assertThat(starting.state()).isNotEqualTo(Future.State.FAILED))
        .until(() -> !starting.isCompletedExceptionally());
    pd.faults = _ -> Status.OK;
    try (var store = starting.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      assertThat(pd.stores).containsOnlyKeys(store.storeId());
    }
  }

  @Test
  void aDenialEndsTheWait() {
    pd.faults = _ -> Status.PERMISSION_DENIED.withDescription("not a member");
    assertThatThrownBy(() -> start().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .hasMessageContaining("PERMISSION_DENIED not a member");
  }

  private static void assertStillWaiting(CompletableFuture<StoreServer> starting) {
    await()
        .atMost(TIMEOUT)
        .during(CALL_TIMEOUT.multipliedBy(2))
        .failFast(() -> assertThat(starting).isNotDone())
        .until(() -> !starting.isDone());
  }

  /// The status code and the body.
  private String get(String path) throws IOException, InterruptedException {
    try (var http = HttpClient.newHttpClient()) {
      var request = HttpRequest.newBuilder(URI.create("http://" + status + path)).build();
      var response = http.send(request, BodyHandlers.ofString());
      return response.statusCode() + " " + response.body();
    }
  }
}
