package dev.cairn.it.gateway;

import static dev.cairn.it.cluster.RealCluster.awaiting;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ConfigSource;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.gateway.Gateway;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Mapping;
import dev.cairn.gateway.storage.DeviceStore;
import dev.cairn.it.cluster.Http;
import dev.cairn.net.port.FreePorts;
import dev.cairn.net.proxy.PartitionProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.eclipse.milo.opcua.stack.core.types.builtin.StatusCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A gateway in this process, between Milo's server and an embedded cluster.
final class OpcuaIT {
  @AutoClose
  private static final EmbeddedCluster CLUSTER = EmbeddedCluster.builder().stores(1).start();

  private static final String LOST = "reason=\"lost\"";
  private static final String OVEN =
      "[opcua.oven]\nvalues.t = 'nsu=urn:factory;s=Oven.Temperature'\n";

  @TempDir private static Path dir;

  private final String status = "127.0.0.1:" + FreePorts.next();
  private final String prefix = UUID.randomUUID() + "/";
  private final int port = FreePorts.next();
  private final PartitionProxy proxy =
      PartitionProxy.inFrontOf(0, () -> Optional.of("127.0.0.1:" + port));
  private OpcuaServer server;
  private Gateway gateway;
  private String login = "";
  private int counter;

  @BeforeAll
  static void createFiles() throws IOException {
    OpcuaServer.createCertificates(dir);
    Files.writeString(dir.resolve("password"), "secret");
  }

  @AfterEach
  void stopAll() {
    gateway.close();
    proxy.close();
    server.close();
  }

  @Test
  void aCounterIsStoredOnceThroughACutARestartAndAnOutage() throws Exception {
    login = passwordLogin();
    startServer("secret");
    startGateway(OVEN);
    awaitCounter();
    countThroughACut();
    assertThat(get("/metrics")).doesNotContain(LOST);
    gateway.close();
    count();
    // Another node comes first, so that numbering the mapping would mix them up.
    startGateway("[opcua.a]\nvalues.state = 'i=2259'\n" + OVEN);
    awaitCounter();
    assertThat(get("/metrics")).doesNotContain(LOST);
    // As after a kill, the session stays open, and its last response is never received.
    proxy.cut();
    count();
    gateway.close();
    proxy.unblock();
    startGateway(OVEN);
    awaitCounter();
    long store = CLUSTER.storeIds().getFirst();
    CLUSTER.kill(store);
    try {
      count();
      awaiting("queued values")
          .until(() -> !get("/metrics").contains("cairn_gateway_queue_bytes 0.0"));
    } finally {
      CLUSTER.restart(store);
    }
    awaitCounter();
    assertThat(get("/metrics")).doesNotContain(LOST);
    assertThat(server.subscriptionCount()).isOne();
  }

  @Test
  void withoutATransferTheSessionIsResumedAndRestartsAreCounted() throws Exception {
    startServer("");
    startGateway(OVEN);
    awaitCounter();
    countThroughACut();
    assertThat(get("/metrics")).doesNotContain(LOST);
    count();
    gateway.close();
    awaitCounter();
    startGateway(OVEN);
    awaitText("/metrics", LOST + ",source=\"opcua\"} 1.0");
    awaitText("/ready", "opcua: ok");
    server.close();
    startServer("");
    awaitText("/metrics", LOST + ",source=\"opcua\"} 2.0");
  }

  @Test
  void aQueueOfOneIsCountedAndAnUnknownNamespaceStopsNoOtherNode() throws Exception {
    login = passwordLogin();
    startServer("secret");
    server.limitQueues(1);
    var mapping = OVEN + "values.u = 'nsu=urn:absent;s=X'";
    startGateway(mapping);
    awaitText("/ready", "opcua: cannot monitor nsu=urn:absent;s=X");
    awaitCounter();
    gateway.close();
    count();
    startGateway(mapping);
    awaitText("/metrics", LOST);
    awaitText("/metrics", "t{device=\"oven\"} " + counter + ".0");
  }

  @Test
  void anOverflowIsCountedAndAValueThatIsNoNumberIsKept() throws Exception {
    startServer("");
    server.limitQueues(2);
    startGateway(OVEN + "values.state = 'nsu=urn:factory;s=Oven.State'");
    awaitCounter();
    awaiting("an overflow")
        .untilAsserted(() -> {
          count();
          assertThat(get("/metrics")).contains(LOST);
        });
    var store = new DeviceStore(CLUSTER.client().raw(), prefix);
    awaiting("the kept value").until(() -> store.kept().list().findAny().isPresent());
    var message = store.kept().list().findAny().orElseThrow().message();
    assertThat(message.topic()).isEqualTo("nsu=urn:factory;s=Oven.State");
    assertThat(message.payload()).asString().contains("heating");
  }

  private void countThroughACut() {
    int connections = proxy.acceptedConnections();
    count();
    proxy.cut();
    count();
    awaiting("a reconnection").until(() -> proxy.acceptedConnections() > connections);
    count();
    proxy.unblock();
    awaitCounter();
  }

  private void startServer(String password) throws Exception {
    server = new OpcuaServer(dir, port, password);
    server.set(counter, StatusCode.GOOD);
  }

  private void startGateway(String mapping) {
    var config =
        "status-addr = '%s'\ncairn = { pd = ['%s'], prefix = '%s' }\n[opcua]\nurl = 'opc.tcp://127.0.0.1:%d'\ninterval = '100ms'\n%s"
            .formatted(status, CLUSTER.pdAddresses(), prefix, proxy.address().getPort(), login);
    gateway =
        new Gateway(
            GatewayConfig.of(ConfigSource.toml("gateway", config)),
            new Mapping(ConfigSource.toml("mapping", mapping)));
    gateway.start();
  }

  private static String passwordLogin() {
    return "username = 'gateway'\nallow-unverified-server = true\npassword-path = '%s'"
        .formatted(dir.resolve("password"));
  }

  private void count() {
    for (int i = 0; i < 20; i++) {
      server.set(++counter, StatusCode.GOOD);
    }
  }

  private void awaitCounter() {
    var store = new DeviceStore(CLUSTER.client().raw(), prefix);
    awaiting("the history")
        .untilAsserted(() ->
            assertThat(
                    store
                        .history("oven", 0, Long.MAX_VALUE)
                        .map(reading -> (int) reading.values().getFirst().number())
                        .sorted()
                        .toList())
                .isEqualTo(IntStream.rangeClosed(0, counter).boxed().toList()));
  }

  private void awaitText(String path, String text) {
    awaiting(path).untilAsserted(() -> assertThat(get(path)).contains(text));
  }

  private String get(String path) {
    return Http.get("http://" + status + path).body();
  }
}
