package dev.cairn.gateway.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Decoded;
import dev.cairn.gateway.mapping.DeviceMessage;
import dev.cairn.gateway.mapping.Reading;
import dev.cairn.gateway.mapping.Series;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class ReadingWriterTest {
  @AutoClose
  private static final EmbeddedCluster CLUSTER = EmbeddedCluster.builder().stores(1).start();

  private final Instant now = Instant.now();
  private final DeviceStore store =
      new DeviceStore(CLUSTER.client().raw(), UUID.randomUUID() + "/");
  private final GatewayClock clock = new GatewayClock(SystemEnv.create().clock());
  private final Inbox inbox = new Inbox(clock);
  private LatestValues latest;
  private ReadingWriter writer;
  private int acknowledged;

  @BeforeEach
  void restart() throws InterruptedException {
    latest =
        new LatestValues(
            GatewayConfig.of(ConfigSource.toml("gateway", "max-series = 2")), Set.of());
    clock.synchronize(CLUSTER.client()::clusterTime);
    writer =
        new ReadingWriter(inbox, latest, new Tally(new PrometheusRegistry()), retention(60), clock);
    writer.step(store);
  }

  private Retention retention(int minutes) {
    var limits = ConfigRecords.defaults(GatewayConfig.Kept.class);
    return new Retention(
        Duration.ofMinutes(minutes), new KeptLimits(limits, new PrometheusRegistry()), clock);
  }

  private Inbox.Message message(String device, int minutesAgo, double number) {
    var reading =
        Reading.of(
            device,
            Reading.toNanos(now.minusSeconds(60L * minutesAgo)),
            List.of(new Reading.Value(new Series("v", Map.of()), number)));
    var original = new DeviceMessage(device, new byte[0], now, false);
    return Inbox.Message.of(
        "test",
        new Content.Mapped(original, Decoded.of(reading).rejectFuture(now)),
        0,
        () -> acknowledged++);
  }

  private void write(String device, int minutesAgo, double number) throws InterruptedException {
    inbox.put(message(device, minutesAgo, number));
    writer.step(store);
  }

  private Stream<Double> history(String device) {
    return store
        .history(device, 0, Long.MAX_VALUE)
        .map(reading -> reading.values().getFirst().number());
  }

  @Test
  void neitherARedeliveryNorALateOrFutureValueBecomesTheLatest() throws InterruptedException {
    write("ä", 0, 1);
    write("ä", 0, Double.POSITIVE_INFINITY);
    restart();
    write("ä", 0, 1);
    write("ä", 5, 3);
    write("ä", -600, 4);
    assertThat(latest.format().toStringUtf8()).isEqualTo("v{device=\"ä\"} Inf\n");
    assertThat(history("ä")).containsExactlyInAnyOrder(3.0, 1.0, Double.POSITIVE_INFINITY);
  }

  @Test
  void aFailedWriteIsNeitherAcknowledgedNorShownAndFillsTheInbox() throws InterruptedException {
    inbox.put(message("a", 0, 1));
    assertThatThrownBy(() -> writer.step(new DeviceStore(store.raw(), "k".repeat(10_000))))
        .isInstanceOf(CairnException.class);
    assertThat(latest.format().toStringUtf8() + acknowledged).isEqualTo("0");
    assertThat(
            IntStream.range(0, 100_000)
                .takeWhile(i -> inbox.offer(message("b", 0, i), Duration.ZERO))
                .count())
        .isEqualTo(8_191);
    writer.step(store);
    assertThat(acknowledged).isOne();
    assertThat(history("a")).containsExactly(1.0);
  }

  @Test
  void theSeriesLimitKeepsTheHistoryAndDropsSilentDevices() throws InterruptedException {
    write("a", 0, 1);
    write("silent", 120, 2);
    restart();
    write("b", 0, 3);
    write("c", 0, 4);
    assertThat(latest.format().toStringUtf8())
        .isEqualTo("v{device=\"a\"} 1.0\nv{device=\"b\"} 3.0\n");
    assertThat(history("c")).containsExactly(4.0);
    retention(60).apply(store);
    assertThat(store.devices()).containsExactly("a", "b", "c");
  }

  @Test
  void retentionDeletesOnlyOldHistory() throws InterruptedException {
    write("a", 50, 1);
    write("a", 0, 2);
    write("a/b", 50, 3);
    retention(40).apply(store);
    restart();
    assertThat(Stream.concat(history("a"), history("a/b"))).containsExactly(2.0);
    assertThat(latest.seriesCount()).isEqualTo(2);
  }

  @Test
  void theStoredFormatIsVersionOne() {
    store.write(
        List.of(
            new Reading(
                "hello",
                16,
                255,
                List.of(new Reading.Value(new Series("v", Map.of("l", "x")), 1)))),
        Map.of());
    assertThat(
            store
                .raw()
                .get(store.prefix() + "v1/248bfa47/hello\0h000000000000001000000000000000ff"))
        .contains("[{\"series\":{\"name\":\"v\",\"labels\":{\"l\":\"x\"}},\"number\":1.0}]");
  }
}
