package dev.cairn.it.gateway;

import static dev.cairn.it.cluster.RealCluster.awaiting;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.client.CairnClient;
import dev.cairn.gateway.Gateway;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Mapping;
import dev.cairn.gateway.mapping.Reading;
import dev.cairn.gateway.source.Intake;
import dev.cairn.gateway.source.MqttSource;
import dev.cairn.gateway.storage.DeviceStore;
import dev.cairn.gateway.storage.GatewayClock;
import dev.cairn.gateway.storage.Inbox;
import dev.cairn.gateway.storage.KeptLimits;
import dev.cairn.gateway.storage.LatestValues;
import dev.cairn.gateway.storage.ReadingWriter;
import dev.cairn.gateway.storage.Retention;
import dev.cairn.gateway.storage.SourceStates;
import dev.cairn.gateway.storage.Tally;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Http;
import dev.cairn.net.port.FreePorts;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The gateway's session with Mosquitto, through changes of the mapping, restarts and wrong clocks.
@EnabledIf(
    value = "dev.cairn.it.gateway.Broker#isInstalled",
    disabledReason = "apt-get install mosquitto mosquitto-clients prometheus")
final class MqttIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.inProcess(1);

  private static final String LOST = "reason=\"lost\",source=\"mqtt\"} ";
  private static final String SESSION = "mqtt/cairn-gateway";

  private final String status = "127.0.0.1:" + FreePorts.next();
  private final AtomicInteger markers = new AtomicInteger();

  @TempDir private Path dir;
  @AutoClose private Gateway gateway;
  @AutoClose private Broker broker;
  @AutoClose private CairnClient client;
  private Mqtt5AsyncClient device;
  private DeviceStore store;

  private record ShiftedClock(Clock real, Duration shift) implements Clock {
    @Override
    public long monotonicNanos() {
      return real.monotonicNanos();
    }

    @Override
    public long wallMillis() {
      return real.wallMillis() + shift.toMillis();
    }
  }

  private static final class NoStates implements SourceStates {
    @Override
    public Optional<String> read(String name) {
      return Optional.empty();
    }

    @Override
    public void write(String name, String state) {}
  }

  @BeforeEach
  void connect() throws IOException {
    broker = new Broker(dir);
    device = broker.connectDevice();
    client = CLUSTER.cluster().cairnClient().connect();
    store = new DeviceStore(client.raw(), UUID.randomUUID() + "/");
  }

  @Test
  void overlappingRulesAndRetainedMessagesGiveNoFalseReadings() {
    device
        .publishWith()
        .topic("plant/old/state")
        .payload(new byte[] {'9'})
        .qos(MqttQos.AT_LEAST_ONCE)
        .retain(true)
        .send()
        .join();
    restart(
        rule("plant/{device}/state"),
        rule("plant/{device}/#"),
        rule("a/{device}/c"),
        rule("a/b/{device}"));
    Stream.of("plant/one/state", "plant/one/state", "a/b/c", "a/x/y")
        .forEach(topic -> publish(topic, "1").join());
    awaitAllHandled();
    assertThat(values("one")).containsExactly(1, 1);
    assertThat(values("b")).containsExactly(1);
    assertThat(values("old")).isEmpty();
    assertThat(kept()).containsExactly("plant/old/state retained");
  }

  @Test
  void removedFiltersAreUnsubscribedAndTheirBacklogIsKept() {
    restart(rule("gone/{device}"), rule("wide/{device}/#"));
    awaitRecord("gone/+");
    gateway.close();
    publish("gone/queued", "1").join();
    restart(rule("wide/{device}/x"));
    awaitRecord("wide/+/x");
    publish("gone/later", "1").join();
    publish("wide/w/x", "1").join();
    awaitAllHandled();
    assertThat(kept()).containsExactly("gone/queued unmapped");
    assertThat(values("w")).containsExactly(1);
  }

  @Test
  void aFilterThatIsInNoRecordIsFoundByItsMessages() {
    restart(rule("gone/+/{device}/#"));
    awaitRecord("gone/");
    gateway.close();
    store.writeState(SESSION, "");
    restart();
    var sent = new AtomicInteger();
    awaiting("a message is not delivered")
        .until(() -> {
          publish("gone/a/b/c", "1").join();
          awaitAllHandled();
          return kept().size() < sent.incrementAndGet();
        });
    assertThat(kept()).isNotEmpty();
  }

  @Test
  void aLostSessionIsCountedWhetherTheGatewayRanOrNot() {
    restart();
    awaitRecord("marker");
    restart(rule("x/{device}"));
    awaitRecord("x/+");
    assertThat(get("/metrics")).doesNotContain(LOST + "1");
    broker.close();
    broker.start();
    awaiting("the loss").until(() -> get("/metrics").contains(LOST + "1.0"));
    gateway.close();
    broker.close();
    broker.start();
    restart();
    awaiting("the loss").until(() -> get("/metrics").contains(LOST + "1.0"));
  }

  @Test
  void aCleanStopUnderLoadStoresEachArrivalOnce() {
    restart(rule("n/{device}"));
    int count = 3_000;
    var load =
        CompletableFuture.runAsync(
            () -> IntStream.range(0, count).forEach(i -> publish("n/d", "" + i).join()));
    awaiting("a reading").until(() -> store.contains("d"));
    restart(rule("n/{device}"));
    load.join();
    awaitAllHandled();
    assertThat(values("d")).isEqualTo(IntStream.range(0, count).boxed().toList());
  }

  @Test
  void aStopAcknowledgesWhatItWritesEvenIfALargeBacklogFollows() throws InterruptedException {
    restart(rule("n/{device}"));
    gateway.close();
    publish("n/d", "1").join();
    var config = config();
    var clock = new GatewayClock(SystemEnv.create().clock());
    clock.synchronize(client::clusterTime);
    var inbox = new Inbox(clock);
    var metrics = new PrometheusRegistry();
    var tally = new Tally(metrics);
    var source =
        new MqttSource(
            config.mqtt(),
            mapping(rule("n/{device}")),
            new Intake(inbox, tally, clock, new NoStates(), _ -> {}));
    var running =
        new FutureTask<>(() -> {
          source.run(_ -> {});
          return true;
        });
    Thread.ofVirtual().start(running);
    awaiting("the message is queued").until(() -> inbox.usedBytes() > 0);

    source.stopIntake();
    IntStream.range(0, 5).forEach(_ -> publish("n/large", "x".repeat(4 << 20)).join());
    awaiting("the source takes no more").until(() -> inbox.isFull() || running.isDone());
    var retention =
        new Retention(config.retention(), new KeptLimits(config.kept(), metrics), clock);
    var writer =
        new ReadingWriter(inbox, new LatestValues(config, Set.of()), tally, retention, clock);
    while (!store.contains("d")) {
      writer.step(store);
    }
    awaiting("the connection ends").until(running::isDone);

    restart(rule("n/{device}"));
    awaitAllHandled();
    assertThat(values("d")).containsExactly(1);
  }

  @Test
  void aWrongClockNeitherDropsNorDeletesNorMisdatesReadings() {
    var timed = "{ topic = 't/{device}', time = '/t', values.v = '/v' }";
    restart(timed, rule("n/{device}"));
    var start = Instant.now();
    int round = 0;
    for (var shift : List.of(Duration.ofHours(-1), Duration.ofDays(8))) {
      gateway.close();
      publish("t/timed", "{\"t\": %d, \"v\": %d}".formatted(start.toEpochMilli() + round, round))
          .join();
      publish("n/arrived", "" + round++).join();
      restart(shift, timed, rule("n/{device}"));
      awaitAllHandled();
    }
    // A pass that has deleted this has seen the other devices too, as they sort before it.
    client.raw().put(store.prefix() + "v1/index/zzz", "1");
    restart(Duration.ofDays(8), timed);
    awaiting("a pass of retention")
        .until(() -> client.raw().get(store.prefix() + "v1/index/zzz").isEmpty());
    assertThat(values("timed")).containsExactly(0, 1);
    assertThat(store.history("arrived", 0, Long.MAX_VALUE).map(Reading::time))
        .hasSize(2)
        .allMatch(time -> Duration.between(start, time).abs().toMinutes() < 30);
  }

  private static String rule(String topic) {
    return "{ topic = '" + topic + "', time = 'arrival', values.v = '' }";
  }

  private void restart(String... rules) {
    restart(Duration.ZERO, rules);
  }

  private void restart(Duration shift, String... rules) {
    if (gateway != null) {
      gateway.close();
    }
    gateway =
        new Gateway(config(), mapping(rules), new ShiftedClock(SystemEnv.create().clock(), shift));
    gateway.start();
    awaiting("readiness").until(() -> Http.get("http://" + status + "/ready").status() == 200);
  }

  private GatewayConfig config() {
    var text =
        "status-addr = '%s'\nmqtt.addr = '127.0.0.1:%d'\ncairn = { pd = ['%s'], prefix = '%s' }"
            .formatted(status, broker.port, CLUSTER.cluster().pdAddresses(), store.prefix());
    return GatewayConfig.of(ConfigSource.toml("gateway", text));
  }

  private static Mapping mapping(String... rules) {
    var text = new StringBuilder("[mqtt]\nmarker = " + rule("marker/{device}") + "\n");
    IntStream.range(0, rules.length).forEach(i -> text.append("r" + i + " = " + rules[i] + "\n"));
    return new Mapping(ConfigSource.toml("mapping", text.toString()));
  }

  /// The record is written after the old filters are removed.
  private void awaitRecord(String filter) {
    awaiting(filter).until(() -> store.readState(SESSION).orElse("").contains(filter));
  }

  /// The broker and the gateway keep the order of one sender's messages.
  private void awaitAllHandled() {
    var name = "m" + markers.incrementAndGet();
    publish("marker/" + name, "0").join();
    awaiting(name).until(() -> get("/metrics").contains("v{device=\"" + name + "\"}"));
  }

  private CompletableFuture<?> publish(String topic, String payload) {
    return device
        .publishWith()
        .topic(topic)
        .payload(payload.getBytes(UTF_8))
        .qos(MqttQos.AT_LEAST_ONCE)
        .send();
  }

  private List<Integer> values(String name) {
    return store
        .history(name, 0, Long.MAX_VALUE)
        .map(reading -> (int) reading.values().getFirst().number())
        .toList();
  }

  private List<String> kept() {
    return store
        .kept()
        .list()
        .map(kept -> kept.message().topic() + " " + kept.problem().reason().label())
        .toList();
  }

  private String get(String path) {
    return Http.get("http://" + status + path).body();
  }
}
