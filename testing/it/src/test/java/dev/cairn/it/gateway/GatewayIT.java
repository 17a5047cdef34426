package dev.cairn.it.gateway;

import static dev.cairn.it.cluster.RealCluster.awaiting;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.protobuf.ByteString;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import dev.cairn.gateway.storage.DeviceStore;
import dev.cairn.gateway.storage.KeptMessage;
import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.Openssl;
import dev.cairn.it.cluster.Prometheus;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.load.Load;
import dev.cairn.net.port.FreePorts;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.exporter.otlp.metrics.OtlpGrpcMetricExporter;
import io.opentelemetry.sdk.metrics.SdkMeterProvider;
import io.opentelemetry.sdk.metrics.export.PeriodicMetricReader;
import io.opentelemetry.sdk.resources.Resource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.eclipse.milo.opcua.stack.core.types.builtin.StatusCode;
import org.eclipse.milo.opcua.stack.core.types.enumerated.MessageSecurityMode;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// A gateway process with the manual's mapping, between real sources, three stores and Prometheus.
@EnabledIf(
    value = "dev.cairn.it.gateway.Broker#isInstalled",
    disabledReason = "apt-get install mosquitto mosquitto-clients prometheus")
final class GatewayIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.inProcess(3);

  private static final String PASSWORD = "pass word";
  private static final int DEVICES = 20;
  private static final int LARGE_MESSAGES = 80;
  private static final int LARGE_BYTES = 4 << 20;

  private final RealCluster cluster = CLUSTER.cluster();
  private final String status = "127.0.0.1:" + FreePorts.next();
  private final String prefix = UUID.randomUUID() + "/";
  private final int opcuaPort = FreePorts.next();
  private final int otlpPort = FreePorts.next();
  private final long now = Instant.now().getEpochSecond();

  @TempDir private Path dir;
  @AutoClose private Broker broker;
  @AutoClose private OpcuaServer opcua;
  @AutoClose private CairnProcess gateway;
  private Mqtt5AsyncClient device;
  private String mqttSettings;

  @BeforeEach
  void startTheBroker() throws IOException {
    cluster.start();
    new Openssl(dir).issue("server", "server");
    Files.writeString(dir.resolve("password"), PASSWORD + "\n");
    var examples =
        Files.readString(Path.of("../../docs/operate/gateway.md")).split("```(toml)?", -1);
    Files.writeString(dir.resolve("mapping.toml"), examples[3]);
    broker = new Broker(dir, PASSWORD);
    device = broker.connectDevice();
    mqttSettings = examples[1];
  }

  private void startGatewayWithSecuredSources() throws Exception {
    OpcuaServer.createCertificates(dir);
    trust("ca.pem", "ua-server.pem");
    opcua = new OpcuaServer(dir, opcuaPort, PASSWORD);
    startGateway(
        broker.securePort,
        """
        username = 'gateway'
        password-path = 'DIR/password'
        tls = { ca-path = 'DIR/mqtt-ca.pem', cert-path = 'DIR/server.pem', key-path = 'DIR/server.key' }
        [opcua]
        url = 'opc.tcp://127.0.0.1:%d'
        username = 'gateway'
        password-path = 'DIR/password'
        tls = { ca-path = 'DIR/opcua-ca.pem', cert-path = 'DIR/ua-client.pem', key-path = 'DIR/ua-client.key' }
        [otlp]
        addr = '127.0.0.1:%d'
        token-path = 'DIR/password'
        tls = { cert-path = 'DIR/server.pem', key-path = 'DIR/server.key' }
        """
            .formatted(opcuaPort, otlpPort)
            .replace("DIR", dir.toString()));
    awaitReady();
  }

  /// @param sources further settings of MQTT, and other tables
  private void startGateway(int mqttPort, String sources) throws IOException {
    var config =
        Files.writeString(
            dir.resolve("gateway.toml"),
            "status-addr = '%s'%s%s[cairn]\npd = ['%s']\nprefix = '%s'\n[kept]\nmax-size = '1GiB'"
                .formatted(
                    status,
                    mqttSettings.replace("1883", "" + mqttPort),
                    sources,
                    cluster.pdAddresses(),
                    prefix));
    gateway =
        new CairnProcess(
            "gateway",
            dir.resolve("gateway.log"),
            List.of("-Xmx256m", "-XX:+ExitOnOutOfMemoryError"),
            List.of("gateway", "--config=" + config));
    gateway.start();
  }

  @Tag("soak")
  @Test
  void prometheusScrapesAllThreeSourcesWhichReconnect() throws Exception {
    startGatewayWithSecuredSources();
    var label = "a\"} 1\nforged{x=\"\\";
    publish(
            "factory/a/press/state",
            JsonNodeFactory.instance
                .objectNode()
                .put("time", now)
                .put("temp", 21.5)
                .put("sensor", label)
                .toString()
                .getBytes(UTF_8))
        .join();
    publish("meters/m1", ByteBuffer.allocate(10).putLong(now * 1000).putShort((short) 2301).array())
        .join();
    for (int i = 0; i < 50; i++) {
      publish("meters/m1", new byte[3]).join();
    }
    opcua.set(180, StatusCode.GOOD);
    export("intruder", "wrong");
    export("x".repeat(2 << 20), PASSWORD);
    export("robot", PASSWORD);
    try (var prometheus =
        new Prometheus(
            "scrape_configs: [{job_name: gateway, scrape_interval: 1s, static_configs: [{targets: ['"
                + status
                + "']}]}]")) {
      Map.of(
              "temperature_celsius{device='press',line='a'}",
              "21.5",
              "voltage_volts{device='m1'}",
              "230.1",
              "temperature_celsius{device='oven',line='b'}",
              "180",
              "parts_made_total{device='robot'}",
              "7",
              "cycle_bucket{le='+Inf'}",
              "1",
              "cairn_gateway_skipped_total{source='mqtt',reason='undecodable'}",
              "50",
              "sgn(cairn_gateway_skipped_total{source='otlp',reason='oversized'})",
              "1")
          .forEach((query, value) ->
              awaiting(query)
                  .until(() -> prometheus.query(query).at("/0/value/1").asText(), value::equals));
      assertThat(
              prometheus
                  .query("temperature_celsius{device='press'}")
                  .at("/0/metric/sensor")
                  .asText())
          .isEqualTo(label);
      assertThat(prometheus.query("{device='intruder'}")).isEmpty();
    }
    assertThat(gateway.output().lines().filter(line -> line.contains("3 bytes instead of 10")))
        .hasSizeBetween(1, 10);
    assertThat(opcua.sessionModes()).containsOnly(MessageSecurityMode.SignAndEncrypt);
    opcua.set(180, StatusCode.BAD);
    awaitText("/metrics", "line=\"b\"} NaN");
    assertSourcesReconnectOnlyToTrustedServers();
  }

  private void assertSourcesReconnectOnlyToTrustedServers() throws Exception {
    // While the sources are connected, so that no attempt in progress has read the old files.
    trust("ua-client.pem", "ua-client.pem");
    broker.close();
    opcua.close();
    awaitText("/ready", "Connection refused\nopcua: Connection refused");

    broker.start();
    opcua = new OpcuaServer(dir, opcuaPort, PASSWORD);

    awaitText(
        "/ready",
        "mqtt: unable to find valid certification path",
        "opcua: unable to find valid certification path");
    assertThat(Http.get("http://" + status + "/ready").status()).isEqualTo(503);
    trust("ca.pem", "ua-server.pem");
    awaitReady();
    device = broker.connectDevice();
    publish(DEVICES).join();
    opcua.set(99, StatusCode.GOOD);
    awaitText("/metrics", "line=\"b\"} 99.0", "device=\"d0\",line=\"a\"} 20.0");
    // MQTT 5 forbids a wildcard here, but Mosquitto forwards it.
    var _ =
        Command.run(
            "mosquitto_pub -h 127.0.0.1 -V 5 -q 1 -t meters/x -m x -D publish response-topic a/# -p "
                + broker.port);
    publish(2 * DEVICES).join();
    awaitText("/metrics", "device=\"d0\",line=\"a\"} 40.0");
  }

  @Test
  void everyAcknowledgedMessageIsStoredOnceOrKeptThroughKillsAndAnOutage() throws IOException {
    // Without TLS, which would take most of the processor time for the large messages.
    startGateway(broker.port, "");
    awaitText("/ready", "cairn: ok\nmqtt: ok");
    var count = new AtomicInteger();
    var undecodable = new AtomicInteger();
    try (var load = new Load()) {
      load.add(
          "devices",
          Duration.ofMillis(100),
          () -> {
            publishAll(count, DEVICES);
            publish(
                    "meters/bad",
                    Integer.toString(undecodable.getAndIncrement()).repeat(11).getBytes(UTF_8))
                .join();
          });
      load.start();
      killUnderLoad();
      load.stop();
      load.check();
    }
    // A backlog of several times what the gateway holds.
    gateway.kill();
    for (int i = 0; i < 30; i++) {
      publishAll(count, 50 * DEVICES);
    }
    gateway.start();
    var last = "device=\"d" + (DEVICES - 1) + "\",line=\"a\"} " + (count.get() - 1) + ".0";
    awaitText("/metrics", last);
    assertThat(gateway.output()).doesNotContain("Received more QoS");
    // The latest values come from Cairn, and redeliveries change neither them nor the history.
    gateway.kill();
    gateway.start();
    IntStream.range(0, DEVICES).forEach(i -> publish(i).join());
    publish("factory/a/end/state", payload(0)).join();
    awaitText("/metrics", "device=\"end\"", last);
    try (var client = cluster.cairnClient().connect()) {
      var store = new DeviceStore(client.raw(), prefix);
      assertThat(
              IntStream.range(0, DEVICES)
                  .boxed()
                  .flatMap(i -> store.history("d" + i, 0, Long.MAX_VALUE))
                  .map(reading -> (int) reading.values().getFirst().number())
                  .sorted()
                  .toList())
          .isEqualTo(IntStream.range(0, count.get()).boxed().toList());
      assertKept(store, undecodable.get());
    }
    assertThat(
            Command.cairn(
                    List.of(
                        "gateway",
                        "history",
                        "d0",
                        "--config=" + dir.resolve("gateway.toml"),
                        "--from=" + time(DEVICES),
                        "--to=" + time(2 * DEVICES)))
                .checkedOutput())
        .isEqualTo(time(DEVICES) + "\ttemperature_celsius\t20.0\t{\"line\":\"a\"}\n");
  }

  /// A message that was redelivered after a kill may be kept twice.
  private static void assertKept(DeviceStore store, int undecodable) {
    var texts = new HashSet<String>();
    var largeBytes = new AtomicLong();
    store
        .kept()
        .list()
        .map(KeptMessage::message)
        .forEach(message -> {
          if (message.topic().equals("meters/large")) {
            largeBytes.addAndGet(message.payload().length);
          } else {
            texts.add(new String(message.payload(), UTF_8));
          }
        });
    assertThat(texts)
        .isEqualTo(
            IntStream.range(0, undecodable)
                .mapToObj(i -> Integer.toString(i).repeat(11))
                .collect(Collectors.toSet()));
    assertThat(largeBytes).hasValueGreaterThanOrEqualTo((long) LARGE_MESSAGES * LARGE_BYTES);
  }

  private void trust(String forMqtt, String forOpcua) throws IOException {
    Files.writeString(dir.resolve("mqtt-ca.pem"), Files.readString(dir.resolve(forMqtt)));
    Files.writeString(dir.resolve("opcua-ca.pem"), Files.readString(dir.resolve(forOpcua)));
  }

  private void publishAll(AtomicInteger count, int messages) {
    IntStream.range(0, messages)
        .mapToObj(_ -> publish(count.getAndIncrement()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private void killUnderLoad() {
    var stored = "cairn_gateway_readings_total{source=\"mqtt\"}";
    awaitText("/metrics", stored);
    var leader = cluster.awaitLeader(ByteString.copyFromUtf8(prefix));
    leader.process().kill();
    gateway.kill();
    gateway.start();
    awaitText("/metrics", stored);
    cluster.stores().stream()
        .filter(store -> !store.equals(leader))
        .findAny()
        .orElseThrow()
        .process()
        .kill();
    awaiting("the outage is reported").until(() -> !get("/ready").contains("cairn: ok"));
    var full = "waiting for Cairn with a full queue";
    // More than the heap, behind messages that cannot be acknowledged.
    for (int i = 0; i < LARGE_MESSAGES; i++) {
      publish("meters/large", new byte[LARGE_BYTES]).join();
    }
    awaitText("/ready", full);
    gateway.kill();
    gateway.start();
    awaitText("/ready", full);
    cluster.start();
    awaitText("/metrics", stored, "reason=\"oversized\"");
  }

  private Instant time(int number) {
    return Instant.ofEpochSecond(now - 3_600).plusMillis(number);
  }

  private byte[] payload(int number) {
    return ("{\"time\": \"" + time(number) + "\", \"temp\": " + number + "}").getBytes(UTF_8);
  }

  private CompletableFuture<?> publish(int number) {
    return publish("factory/a/d" + number % DEVICES + "/state", payload(number));
  }

  private CompletableFuture<?> publish(String topic, byte[] payload) {
    return device
        .publishWith()
        .topic(topic)
        .payload(payload)
        .qos(MqttQos.AT_LEAST_ONCE)
        .send()
        .thenAccept(result -> assertThat(result.getError()).isEmpty());
  }

  private void export(String name, String token) throws IOException {
    var exporter =
        OtlpGrpcMetricExporter.builder()
            .setEndpoint("https://127.0.0.1:" + otlpPort)
            .setTrustedCertificates(Files.readAllBytes(dir.resolve("ca.pem")))
            .addHeader("authorization", "Bearer " + token)
            .setRetryPolicy(null)
            .setTimeout(RealCluster.DEADLINE)
            .build();
    try (var sdk =
        SdkMeterProvider.builder()
            .setResource(Resource.create(Attributes.of(AttributeKey.stringKey("device.id"), name)))
            .registerMetricReader(PeriodicMetricReader.create(exporter))
            .build()) {
      sdk.get("test").counterBuilder("parts.made").build().add(7);
      sdk.get("test").histogramBuilder("cycle").build().record(12);
      sdk.forceFlush().join(1, TimeUnit.MINUTES);
    }
  }

  private void awaitReady() {
    awaitText("/ready", "cairn: ok\nmqtt: ok\nopcua: ok\notlp: ok");
  }

  private void awaitText(String path, String... texts) {
    awaiting(path)
        .failFast(() -> assertThat(gateway.isAlive()).as(gateway::output).isTrue())
        .ignoreException(UncheckedIOException.class)
        .untilAsserted(() -> assertThat(get(path)).as(() -> gateway.logTail(10)).contains(texts));
  }

  private String get(String path) {
    return Http.get("http://" + status + path).body();
  }
}
