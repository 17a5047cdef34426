package dev.cairn.it.combined;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ConfigSource;
import dev.cairn.client.CairnClient;
import dev.cairn.gateway.Gateway;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Reading;
import dev.cairn.gateway.storage.DeviceStore;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.net.port.FreePorts;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.collector.metrics.v1.MetricsServiceGrpc;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// A gateway with the writer's role, an [MqttDevice], and a device that repeats each export until
/// it succeeds.
final class GatewayWorkload implements AutoCloseable {
  static final String PREFIX = "gateway/";

  private final long startNanos = Reading.toNanos(Instant.now());
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final MqttDevice mqtt;
  private final Gateway gateway;
  private final ManagedChannel channel;

  GatewayWorkload(SecuredSite cluster) {
    int port = FreePorts.next();
    var status = "127.0.0.1:" + FreePorts.next();
    mqtt = new MqttDevice(cluster.home());
    var config =
        "status-addr = '%s'\notlp.addr = '127.0.0.1:%d'\n".formatted(status, port)
            + mqtt.settings()
            + cluster.gatewaySettings(Role.WRITER, Keyspace.SHARED);
    gateway =
        new Gateway(GatewayConfig.of(ConfigSource.toml("gateway", config)), MqttDevice.mapping());
    gateway.start();
    RealCluster.awaiting("the gateway is ready")
        .until(() -> Http.get("http://" + status + "/ready").status() == 200);
    channel = ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
  }

  Runnable exports(User user) {
    user.progress().expect("gateway exports");
    return () -> {
      mqtt.publish();
      if (export()) {
        user.progress().count("gateway exports");
      }
    };
  }

  private boolean export() {
    assertThat(gateway.fatal()).isNotDone();
    var request = ExportMetricsServiceRequest.newBuilder();
    var device = request.addResourceMetricsBuilder();
    device
        .getResourceBuilder()
        .addAttributesBuilder()
        .setKey("device.id")
        .getValueBuilder()
        .setStringValue("d");
    device
        .addScopeMetricsBuilder()
        .addMetricsBuilder()
        .setName("n")
        .getGaugeBuilder()
        .addDataPointsBuilder()
        .setTimeUnixNano(startNanos + acknowledged.get())
        .setAsInt(acknowledged.get());
    try {
      var _ =
          MetricsServiceGrpc.newBlockingStub(channel)
              .withDeadlineAfter(AllFeaturesLoad.CALL_TIMEOUT)
              .export(request.build());
      acknowledged.incrementAndGet();
      return true;
    } catch (StatusRuntimeException e) {
      assertThat(e.getStatus().getCode())
          .isIn(Status.Code.DEADLINE_EXCEEDED, Status.Code.CANCELLED, Status.Code.UNAVAILABLE);
      return false;
    }
  }

  /// After the load, completes the last export and checks that each is stored once.
  void verify(CairnClient admin) {
    RealCluster.awaiting("the last export").until(this::export);
    mqtt.replay(admin);
    assertStored(admin);
  }

  void assertStored(CairnClient admin) {
    mqtt.assertReplayed(admin);
    assertThat(new DeviceStore(admin.raw(), PREFIX).history("d", 0, Long.MAX_VALUE))
        .map(reading -> (int) reading.values().getFirst().number())
        .isEqualTo(IntStream.range(0, acknowledged.get()).boxed().toList());
  }

  @Override
  public void close() {
    channel.shutdownNow();
    gateway.close();
    mqtt.close();
  }
}
