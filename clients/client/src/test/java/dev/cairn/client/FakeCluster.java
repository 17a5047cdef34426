package dev.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// A [FakePd] and a [FakeStore] for one test. Afterwards it closes the clients and checks that they
/// left no thread, connection or gauge.
final class FakeCluster implements AfterEachCallback {
  final FakePd pd = new FakePd();
  final FakeStore store = new FakeStore();
  final FakeServer pdServer = new FakeServer(pd.bindService());
  final FakeServer storeServer = new FakeServer(store.bindService(), store.health());
  final MeterRegistry meters = new SimpleMeterRegistry();
  private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();
  private final List<CairnClient> clients = new ArrayList<>();

  FakeCluster() {
    pd.address = pdServer.address();
    pd.storeAddress = storeServer.address();
  }

  CairnClient connect() {
    return connect(builder -> builder);
  }

  CairnClient connect(UnaryOperator<CairnClientBuilder> settings) {
    var builder =
        CairnClient.builder(pd.address)
            .connectTimeout(Duration.ofMinutes(1))
            .requestTimeout(Duration.ofSeconds(20))
            .metrics(meters);
    var client = settings.apply(builder).connect();
    clients.add(client);
    return client;
  }

  /// Waits until `condition` holds.
  static void until(Callable<Boolean> condition) {
    await().atMost(Duration.ofSeconds(30)).pollInterval(Duration.ofMillis(5)).until(condition);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    try (pdServer;
        storeServer) {
      clients.forEach(CairnClient::close);
      until(() -> pdServer.connections() + storeServer.connections() == 0);
      until(() ->
          Thread.getAllStackTraces().keySet().stream()
              .noneMatch(thread ->
                  !earlierThreads.contains(thread) && thread.getName().startsWith("cairn")));
      assertThat(meters.find("cairn.client.breaker.state").gauges()).isEmpty();
    }
  }
}
