package dev.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.rpc.testing.FakePd;
import dev.cairn.rpc.testing.FakeServer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// A [FakePd] and a [FakeStore] for one test. Afterwards it closes the clients and checks that they
/// left no thread, connection or gauge.
final class FakeCluster implements AfterEachCallback {
  /// For a timeout that a test lets expire, but only after a request has reached the store. It
  /// outlasts a pause of 3 s.
  static final Duration EXPIRING_TIMEOUT = Duration.ofSeconds(5);

  final FakePd pd = new FakePd();
  final FakeStore store = new FakeStore();
  final FakeServer storeServer = new FakeServer(store.bindService(), store.health());
  final MeterRegistry meters = new SimpleMeterRegistry();
  private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();
  private final List<CairnClient> clients = new ArrayList<>();

  /// Store 1 leads Region 1 (before key `m`) and Region 2.
  FakeCluster() {
    pd.clock = new ManualClock(0, 1_000_000);
    pd.scannedRegions = List.of(region(1, "", "m"), region(2, "m", ""));
    pd.setStore(1, storeServer.address());
  }

  static kvproto.pdpb.Region region(long id, String start, String end) {
    var peer = Peer.newBuilder().setId(10 + id).setStoreId(1);
    var region =
        Region.newBuilder()
            .setId(id)
            .setStartKey(ByteString.copyFromUtf8(start))
            .setEndKey(ByteString.copyFromUtf8(end))
            .addPeers(peer);
    return kvproto.pdpb.Region.newBuilder().setRegion(region).setLeader(peer).build();
  }

  CairnClient connect() {
    return connect(builder -> builder);
  }

  CairnClient connect(UnaryOperator<CairnClientBuilder> settings) {
    var builder =
        CairnClient.builder(pd.address())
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
    try (pd;
        storeServer) {
      clients.forEach(CairnClient::close);
      until(() -> pd.connections() + storeServer.connections() == 0);
      until(() ->
          Thread.getAllStackTraces().keySet().stream()
              .noneMatch(thread ->
                  !earlierThreads.contains(thread) && thread.getName().startsWith("cairn")));
      assertThat(meters.find("cairn.client.breaker.state").gauges()).isEmpty();
    }
  }
}
