package dev.cairn.gateway.source;

import static dev.cairn.base.error.InvalidInput.requireValid;

import com.google.common.base.Throwables;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.mqtt5.message.connect.Mqtt5Connect;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.DeviceMessage;
import dev.cairn.gateway.mapping.Mapping;
import dev.cairn.gateway.mapping.Problem;
import dev.cairn.gateway.storage.Content;
import dev.cairn.gateway.storage.Inbox;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.tls.Tls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Subscribes with QoS 1 in a persistent MQTT 5 session, and acknowledges each message after its
/// write.
///
/// Messages are handled on the client's network thread. A full inbox blocks that thread, so the
/// broker keeps the rest, whatever their size and QoS.
public final class MqttSource implements Connection {
  private static final Logger log = LoggerFactory.getLogger(MqttSource.class);

  public static final String NAME = "mqtt";

  /// The inbox is the real limit. Mosquitto 2.0.11 exceeds a low one when it has a backlog, for
  /// which the client ends the connection. The protocol's default, 65,535, is not sent, and
  /// Mosquitto then allows only 20.
  private static final int UNACKNOWLEDGED_MAX = 65_534;

  /// The broker discards a larger packet.
  private static final int PACKET_BYTES_MAX = 16 << 20;

  private static final int PROPERTY_BYTES = 64;
  private static final int KEEP_ALIVE_SECONDS = 15;
  private static final int FALLBACK_SECONDS = 15;
  private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

  /// The client keeps text both as bytes and as a string.
  private static final int COPIES = 3;

  /// One in the client, and one for the writer.
  private static final int PAYLOAD_COPIES = 2;

  private final GatewayConfig.Mqtt config;
  private final Mapping mapping;
  private final Intake intake;
  private final MqttSession session;
  private volatile boolean isStopping;

  /// What the client holds for the messages that arrived during a stop.
  private final AtomicLong ignoredBytes = new AtomicLong();

  /// Throws [dev.cairn.base.error.CairnException] for an unusable setting.
  public MqttSource(GatewayConfig.Mqtt config, Mapping mapping, Intake intake) {
    var _ = HostPort.parse(config.addr(), "mqtt.addr");
    var _ = SecretFile.read(config.passwordPath());
    Tls.once(config.tls().toConfig()).close();
    requireValid(
        !mapping.topicFilters().isEmpty(), "mqtt.addr needs a mapping with a table [mqtt.NAME]");
    this.config = config;
    this.mapping = mapping;
    this.intake = intake;
    this.session = new MqttSession(config.clientId(), mapping, intake);
  }

  /// Further messages are not acknowledged, so the broker keeps them.
  @Override
  public void stopIntake() {
    isStopping = true;
  }

  /// Each connection has a new client. A reused one drops its listener when the broker has lost the
  /// session, and acknowledges by itself what no listener takes.
  @Override
  public void run(Consumer<String> report)
      throws IOException, ExecutionException, InterruptedException {
    if (isStopping) {
      return;
    }
    try {
      subscribe(report);
    } catch (ExecutionException e) {
      var reason = String.valueOf(Throwables.getRootCause(e).getMessage());
      if (!reason.contains("decoding PUBLISH")) {
        throw e;
      }
      report.accept(reason + "; continuing with MQTT 3.1.1 for a while");
      receiveWithoutProperties(report);
    }
  }

  /// A broker may forward a device's invalid properties, which end an MQTT 5 connection at every
  /// redelivery. MQTT 3.1.1 has none, but no limit on packets either, so it is used only briefly.
  private void receiveWithoutProperties(Consumer<String> report)
      throws IOException, ExecutionException, InterruptedException {
    var lost = new CompletableFuture<Void>();
    var client = new MqttClients(config, lost).version3();
    var _ =
        client
            .toRx()
            .publishes(MqttGlobalPublishFilter.ALL, true)
            .subscribe(
                message ->
                    receive(
                        message.getTopic().toString(),
                        message.getPayload().orElse(EMPTY),
                        message.isRetain(),
                        0,
                        message::acknowledge,
                        lost),
                lost::completeExceptionally);
    try {
      var answer =
          client.connectWith().cleanSession(false).keepAlive(KEEP_ALIVE_SECONDS).send().get();
      session.onConnected(answer.isSessionPresent());
      if (answer.isSessionPresent()) {
        report.accept("");
        lost.get(FALLBACK_SECONDS, TimeUnit.SECONDS);
      }
    } catch (TimeoutException _) {
      // Time to return to MQTT 5.
    } finally {
      var _ = client.disconnect();
    }
  }

  private void subscribe(Consumer<String> report)
      throws IOException, ExecutionException, InterruptedException {
    var lost = new CompletableFuture<Void>();
    var client = new MqttClients(config, lost).version5();
    var _ =
        client
            .toRx()
            .publishes(MqttGlobalPublishFilter.ALL, true)
            .subscribe(
                message ->
                    receive(
                        message.getTopic().toString(),
                        message.getPayload().orElse(EMPTY),
                        message.isRetain(),
                        propertyBytes(message),
                        message::acknowledge,
                        lost),
                lost::completeExceptionally);
    var maintenance =
        Thread.ofVirtual()
            .uncaughtExceptionHandler((_, bug) -> onMaintenanceFailure(bug))
            .unstarted(() -> session.maintain(client));
    try {
      var answer =
          client
              .connectWith()
              .cleanStart(false)
              .noSessionExpiry()
              .keepAlive(KEEP_ALIVE_SECONDS)
              .restrictions()
              .receiveMaximum(UNACKNOWLEDGED_MAX)
              .maximumPacketSize(PACKET_BYTES_MAX)
              .applyRestrictions()
              .send()
              .get();
      session.onConnected(answer.isSessionPresent());
      answer.getSessionExpiryInterval().ifPresent(MqttSource::warnIfLimited);
      session.subscribe(client, lost);
      maintenance.start();
      report.accept("");
      lost.get();
    } finally {
      maintenance.interrupt();
      // It follows the acknowledgements, which a stopping process must still send.
      client
          .disconnect()
          .handle((_, _) -> true)
          .completeOnTimeout(false, 1, TimeUnit.SECONDS)
          .join();
    }
  }

  private void onMaintenanceFailure(Throwable bug) {
    // During a stop, the client of Cairn may be closed under it.
    if (!isStopping) {
      intake.onFatal().accept(bug);
    }
  }

  private static void warnIfLimited(long expirySeconds) {
    if (expirySeconds != Mqtt5Connect.NO_SESSION_EXPIRY) {
      log.atWarn()
          .addKeyValue("seconds", expirySeconds)
          .log(
              "the broker limits the session's life; after a longer absence, its messages are lost");
    }
  }

  private void receive(
      String topic,
      ByteBuffer payload,
      boolean isRetained,
      int propertyBytes,
      Runnable acknowledge,
      CompletableFuture<Void> lost) {
    int heldBytes =
        PAYLOAD_COPIES * payload.remaining() + COPIES * (topic.length() + propertyBytes);
    if (isStopping) {
      if (ignoredBytes.addAndGet(heldBytes) > Inbox.BYTES_MAX && !lost.isDone()) {
        // Blocking bounds the memory, and the connection must last until the queue is acknowledged.
        var _ = intake.inbox().drain();
        lost.completeExceptionally(new IOException("the gateway is stopping"));
      }
      return;
    }
    try {
      var bytes = new byte[payload.remaining()];
      payload.get(payload.position(), bytes);
      intake
          .inbox()
          .put(
              NAME,
              arrival -> map(new DeviceMessage(topic, bytes, arrival, isRetained)),
              heldBytes,
              acknowledge);
    } catch (Throwable bug) {
      // If this listener threw, the client would acknowledge the following messages by itself.
      intake.onFatal().accept(bug);
    }
  }

  private Content map(DeviceMessage message) {
    var decoded = mapping.map(message, config.maxPayload().bytes());
    var problem = decoded.problem();
    if (problem != null && problem.reason() == Problem.Reason.UNMAPPED) {
      if (session.isFromWiderFilter(message.topic())) {
        return Content.NONE;
      }
      session.onStrayTopic(message.topic());
    }
    return new Content.Mapped(message, decoded);
  }

  private static int propertyBytes(Mqtt5Publish message) {
    int bytes = message.getCorrelationData().map(ByteBuffer::remaining).orElse(0);
    bytes +=
        message.getContentType().toString().length()
            + message.getResponseTopic().toString().length();
    for (var property : message.getUserProperties().asList()) {
      bytes += PROPERTY_BYTES + property.toString().length();
    }
    return bytes;
  }
}
