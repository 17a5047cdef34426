package dev.cairn.it.combined;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.client.CairnClient;
import dev.cairn.gateway.mapping.Mapping;
import dev.cairn.gateway.storage.DeviceStore;
import dev.cairn.gateway.storage.Replay;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.gateway.Broker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// A broker, and a device whose messages take turns: one fits the mapping, one fits only a
/// corrected mapping, and one fits neither.
final class MqttDevice implements AutoCloseable {
  private static final String RULE =
      "[mqtt.load]\ntopic = '{device}/+'\ntime = '/t'\nvalues.v = '/f0'\n";
  private static final int KINDS = 3;

  private final long startMillis = System.currentTimeMillis();
  private final AtomicInteger sent = new AtomicInteger();
  private final Broker broker;
  private final Mqtt5AsyncClient client;

  MqttDevice(Path dir) {
    try {
      broker = new Broker(dir);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    client = broker.connectDevice();
  }

  String settings() {
    return "mqtt.addr = '127.0.0.1:" + broker.port + "'\n";
  }

  static Mapping mapping() {
    return new Mapping(ConfigSource.toml("mapping", RULE));
  }

  void publish() {
    int n = sent.getAndIncrement();
    var payload = "{\"t\": %d, \"f%d\": %d}".formatted(startMillis + n, n % KINDS, n);
    var result =
        client
            .publishWith()
            .topic("m/" + n)
            .payload(payload.getBytes(UTF_8))
            .qos(MqttQos.AT_LEAST_ONCE)
            .send()
            .join();
    assertThat(result.getError()).isEmpty();
  }

  /// Waits until each message is stored or kept, and replays those that the correction fits.
  void replay(CairnClient admin) {
    var store = new DeviceStore(admin.raw(), GatewayWorkload.PREFIX);
    RealCluster.awaiting("the gateway has every message")
        .untilAsserted(() -> assertStored(store, n -> n % KINDS == 0));
    var corrected = new Mapping(ConfigSource.toml("mapping", RULE.replace("f0", "f1")));
    var _ =
        new Replay(store, kept -> corrected.map(kept.message(), 100), Instant.EPOCH)
            .run(store.kept().list());
  }

  void assertReplayed(CairnClient admin) {
    assertStored(new DeviceStore(admin.raw(), GatewayWorkload.PREFIX), n -> n % KINDS < 2);
  }

  private void assertStored(DeviceStore store, IntPredicate isInHistory) {
    assertThat(store.history("m", 0, Long.MAX_VALUE))
        .map(reading -> (int) reading.values().getFirst().number())
        .isEqualTo(numbers(isInHistory));
    assertThat(store.kept().list().map(kept -> kept.message().topic()).distinct())
        .map(topic -> Integer.valueOf(topic.substring("m/".length())))
        .isEqualTo(numbers(isInHistory.negate()));
  }

  private List<Integer> numbers(IntPredicate filter) {
    return IntStream.range(0, sent.get()).filter(filter).boxed().toList();
  }

  @Override
  public void close() {
    var _ = client.disconnect();
    broker.close();
  }
}
