package dev.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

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

  /// The cause is known only once an attempt has ended. Connecting always lasts until the timeout,
  /// so a long one is used only if the short one did not suffice.
  private static void assertAttemptsFail(String address, String cause) {
    var thrown = catchThrowable(() -> CairnClient.builder(address).connectTimeout(SHORT).connect());
    assertThat(thrown).isInstanceOf(UnavailableException.class).hasMessageContaining(address);
    if (String.valueOf(thrown.getMessage()).contains("in time: no response")) {
      assertConnectFails(address, Duration.ofSeconds(15), cause);
    } else {
      assertThat(thrown).hasMessageContaining(cause);
    }
  }

  @Test
  void unreachablePd() throws IOException {
    // Loads the classes, so that the timeout is spent on connecting.
    cluster.connect();
    try (var port = closedPort()) {
      assertAttemptsFail("127.0.0.1:" + port.getLocalPort(), "Connection refused");
    }
  }

  @Test
  void portOfAStoreInsteadOfPd() {
    cluster.connect();
    assertAttemptsFail(cluster.storeServer.address(), "UNIMPLEMENTED");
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
            CairnClient.connect("127.0.0.1:" + peer.getLocalPort() + "," + cluster.pd.address())) {
      assertThat(client.raw().get("a")).contains("a");
    }
  }

  @Test
  void writeToAStoreThatNeverCompletesTheHandshakeHadNoEffect() throws IOException {
    try (var peer = hungPeer()) {
      cluster.pd.setStore(1, "127.0.0.1:" + peer.getLocalPort());
      var client = cluster.connect(builder -> builder.timeout(SHORT));
      assertThatThrownBy(() -> client.raw().put("a", "1")).isInstanceOf(UnavailableException.class);
      assertThatThrownBy(() -> client.raw().compareAndSwap("a", null, "1"))
          .isInstanceOf(UnavailableException.class);
    }
  }

  @Test
  void refusedConnectionsOpenTheBreakerAndCallsThenFailAtOnce() throws IOException {
    try (var port = closedPort()) {
      cluster.pd.setStore(1, "127.0.0.1:" + port.getLocalPort());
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
  private Map<Long, BreakerState> statesAfterTimeouts(Duration timeout, Runnable fault) {
    var client = cluster.connect(builder -> builder.requestTimeout(timeout));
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
    assertThat(statesAfterTimeouts(FakeCluster.EXPIRING_TIMEOUT, cluster.store::hang))
        .containsEntry(1L, BreakerState.OPEN);
  }

  @Test
  @Tag("full")
  void stuckRegionDoesNotOpenTheBreakerOfAnOtherwiseIdleClient() {
    // A health check must succeed in the second half of the timeout.
    var timeout = FakeCluster.EXPIRING_TIMEOUT.multipliedBy(2);
    assertThat(statesAfterTimeouts(timeout, () -> cluster.store.script = _ -> null))
        .containsEntry(1L, BreakerState.CLOSED);
  }
}
