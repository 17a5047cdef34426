package dev.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.client.policy.BreakerState;
import dev.cairn.client.policy.CircuitBreakerPolicy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Addresses at which nothing, something else or a hung peer listens.
final class BadPeerTest {
  private static final Duration SHORT = Duration.ofMillis(500);

  @RegisterExtension final FakeCluster cluster = new FakeCluster();

  /// The kernel accepts its connections, and nothing reads them.
  private static ServerSocket hungPeer() throws IOException {
    return new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  }

  /// Holds a port without listening, so that connections are refused.
  private static Socket closedPort() throws IOException {
    var socket = new Socket();
    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    return socket;
  }

  private static void assertConnectFails(String address, Duration timeout, String cause) {
    assertThatThrownBy(() -> CairnClient.builder(address).connectTimeout(timeout).connect())
        .isInstanceOf(UnavailableException.class)
        .hasMessageContainingAll(address, cause);
  }

  @Test
  void unreachablePd() throws IOException {
    // Loads the classes, so that the timeout is spent on connecting.
    cluster.connect();
    try (var port = closedPort()) {
      assertConnectFails(
          "127.0.0.1:" + port.getLocalPort(), Duration.ofSeconds(1), "Connection refused");
    }
  }

  @Test
  void portOfAStoreInsteadOfPd() {
    cluster.connect();
    assertConnectFails(cluster.storeServer.address(), Duration.ofSeconds(1), "UNIMPLEMENTED");
  }

  @Test
  void hungPd() throws IOException {
    try (var peer = hungPeer()) {
      assertConnectFails("127.0.0.1:" + peer.getLocalPort(), SHORT, "did not respond");
    }
  }

  @Test
  void hungPdMemberDoesNotHideAWorkingOne() throws IOException {
    try (var peer = hungPeer();
        var client =
            CairnClient.connect("127.0.0.1:" + peer.getLocalPort() + "," + cluster.pd.address)) {
      assertThat(client.raw().get("a")).contains("a");
    }
  }

  @Test
  void writeToAStoreThatNeverCompletesTheHandshakeHadNoEffect() throws IOException {
    try (var peer = hungPeer()) {
      cluster.pd.storeAddress = "127.0.0.1:" + peer.getLocalPort();
      var client = cluster.connect(builder -> builder.timeout(SHORT));
      assertThatThrownBy(() -> client.raw().put("a", "1")).isInstanceOf(UnavailableException.class);
      assertThatThrownBy(() -> client.raw().compareAndSwap("a", null, "1"))
          .isInstanceOf(UnavailableException.class);
    }
  }

  @Test
  void refusedConnectionsOpenTheBreakerAndCallsThenFailAtOnce() throws IOException {
    try (var port = closedPort()) {
      cluster.pd.storeAddress = "127.0.0.1:" + port.getLocalPort();
      var client =
          cluster.connect(
              builder -> builder.circuitBreaker(new CircuitBreakerPolicy(3, Duration.ofHours(1))));
      assertThatThrownBy(() -> client.raw().put("a", "1"))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContainingAll("circuit breaker", "Connection refused");
      assertThat(cluster.meters.get("cairn.client.request.failures").counter().count())
          .isEqualTo(4);
      assertThat(
              cluster
                  .meters
                  .get("cairn.client.breaker.state")
                  .tags("store", "1", "state", "open")
                  .gauge()
                  .value())
          .isEqualTo(1);
    }
  }

  /// Returns the state of the breaker after eight writes to Region 1 have timed out.
  private Map<Long, BreakerState> statesAfterTimeouts(Runnable fault) {
    var client = cluster.connect(builder -> builder.requestTimeout(Duration.ofMillis(1_500)));
    client.raw().get("a");
    fault.run();
    var calls = IntStream.range(0, 8).mapToObj(_ -> client.raw().async().put("a", "1")).toList();
    calls.forEach(
        call -> assertThatThrownBy(call::join).hasCauseInstanceOf(UndeterminedException.class));
    return client.breakerStates();
  }

  @Test
  @Tag("full")
  void hungStoreOpensTheBreaker() {
    assertThat(statesAfterTimeouts(cluster.store::hang)).containsEntry(1L, BreakerState.OPEN);
  }

  @Test
  @Tag("full")
  void stuckRegionDoesNotOpenTheBreakerOfAnOtherwiseIdleClient() {
    assertThat(statesAfterTimeouts(() -> cluster.store.script = _ -> null))
        .containsEntry(1L, BreakerState.CLOSED);
  }
}
