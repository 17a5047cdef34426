package dev.cairn.gateway.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.client.ClusterTime;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Decoded;
import dev.cairn.gateway.mapping.DeviceMessage;
import dev.cairn.gateway.mapping.Problem;
import dev.cairn.net.status.StatusRoutes;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class KeptLimitsTest {
  @AutoClose
  private static final EmbeddedCluster CLUSTER = EmbeddedCluster.builder().stores(1).start();

  private final DeviceStore store =
      new DeviceStore(CLUSTER.client().raw(), UUID.randomUUID() + "/");
  private final ManualClock host = new ManualClock();
  private final GatewayClock clock = new GatewayClock(host);
  private final Inbox inbox = new Inbox(clock);
  private PrometheusRegistry metrics;
  private Retention retention;
  private ReadingWriter writer;

  /// With room for ten messages.
  private void start() throws InterruptedException {
    clock.synchronize(() -> new ClusterTime(Instant.ofEpochMilli(host.wallMillis()), false));
    metrics = new PrometheusRegistry();
    var limits = new GatewayConfig.Kept(new ByteSize(10_000), Duration.ofHours(1));
    retention = new Retention(Duration.ofDays(1), new KeptLimits(limits, metrics), clock);
    writer =
        new ReadingWriter(
            inbox,
            new LatestValues(ConfigRecords.defaults(GatewayConfig.class), Set.of()),
            new Tally(metrics),
            retention,
            clock);
    writer.step(store);
    retention.apply(store);
  }

  private void keep(int from, int to) throws InterruptedException {
    for (int i = from; i < to; i++) {
      var message = new DeviceMessage("" + i, new byte[740], clock.nextArrival(), false);
      var content = new Content.Mapped(message, Decoded.failed(Problem.Reason.UNDECODABLE, ""));
      inbox.put(Inbox.Message.of("test", content, 0, () -> {}));
    }
    writer.step(store);
  }

  private Stream<Integer> kept() {
    return store.kept().list().map(kept -> Integer.valueOf(kept.message().topic()));
  }

  private String scrape() {
    return StatusRoutes.metrics(metrics).reading().answer("").text();
  }

  @Test
  void theOldestMakeRoomAndAreCountedAlsoAfterARestart() throws InterruptedException {
    start();
    keep(0, 10);
    assertThat(kept()).hasSize(10);
    start();
    keep(10, 12);
    assertThat(kept()).isEqualTo(IntStream.range(3, 12).boxed().toList());
    assertThat(scrape()).contains("kept_deleted_total{limit=\"size\"} 3.0", "kept_bytes 8975.0");
  }

  @Test
  void onlyOldMessagesExpire() throws InterruptedException {
    start();
    keep(0, 2);
    host.advance(Duration.ofMinutes(59));
    keep(2, 3);
    host.shiftWallClock(Duration.ofDays(8));
    retention.apply(store);
    assertThat(kept()).containsExactly(0, 1, 2);
    host.advance(Duration.ofMinutes(2));
    retention.apply(store);
    assertThat(kept()).containsExactly(2);
    assertThat(scrape()).contains("kept_deleted_total{limit=\"age\"} 2.0");
  }
}
