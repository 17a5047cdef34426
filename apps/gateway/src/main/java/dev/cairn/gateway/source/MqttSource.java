package dev.cairn.gateway.source;

import com.google.common.base.Throwables;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.Mqtt5RetainHandling;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.suback.Mqtt5SubAckReasonCode;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Mapping;
import dev.cairn.gateway.mapping.Reading;
import dev.cairn.gateway.storage.Inbox;
import dev.cairn.gateway.storage.Tally;
import dev.cairn.net.channel.HostPort;
import dev.cairn.net.tls.Tls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/// Subscribes with QoS 1 in a persistent MQTT 5 session, and acknowledges each message after its
/// write.
///
/// Messages are handled on the client's network thread. A full inbox blocks that thread, so the
/// broker keeps the rest, whatever their size and QoS.
public record MqttSource(
    GatewayConfig.Mqtt config,
    Mapping mapping,
    Inbox inbox,
    Tally tally,
    Consumer<Throwable> onFatal)
    implements Connection {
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

  /// Throws [CairnException] for an unusable setting.
  public MqttSource {
    var _ = HostPort.parse(config.addr(), "mqtt.addr");
    var _ = SecretFile.read(config.passwordPath());
    Tls.once(config.tls().toConfig()).close();
    if (mapping.topicFilters().isEmpty()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, "mqtt.addr needs a mapping with a table [mqtt.NAME]");
    }
  }

  /// Each connection has a new client. A reused one drops its listener when the broker has lost the
  /// session, and acknowledges by itself what no listener takes.
  @Override
  public void run(Consumer<String> report)
      throws IOException, ExecutionException, InterruptedException {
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
                        0,
                        message::acknowledge),
                lost::completeExceptionally);
    try {
      if (client
          .connectWith()
          .cleanSession(false)
          .keepAlive(KEEP_ALIVE_SECONDS)
          .send()
          .get()
          .isSessionPresent()) {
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
                        propertyBytes(message),
                        message::acknowledge),
                lost::completeExceptionally);
    try {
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
      for (var filter : mapping.topicFilters()) {
        var granted =
            client
                .subscribeWith()
                .topicFilter(filter)
                .qos(MqttQos.AT_LEAST_ONCE)
                .retainHandling(Mqtt5RetainHandling.SEND_IF_SUBSCRIPTION_DOES_NOT_EXIST)
                .send();
        CompletableFuture.anyOf(granted, lost).get();
        if (!granted.get().getReasonCodes().contains(Mqtt5SubAckReasonCode.GRANTED_QOS_1)) {
          throw new IOException("the broker does not grant QoS 1 for " + filter);
        }
      }
      report.accept("");
      lost.get();
    } finally {
      var _ = client.disconnect();
    }
  }

  private void receive(String topic, ByteBuffer payload, int propertyBytes, Runnable acknowledge) {
    int heldBytes = payload.remaining() + COPIES * (topic.length() + propertyBytes);
    try {
      // A skipped message is queued too: acknowledgements go in order, so the client holds it as
      // long.
      inbox.put(new Inbox.Message(NAME, map(topic, payload), heldBytes, acknowledge));
    } catch (Throwable bug) {
      // If this listener threw, the client would acknowledge the following messages by itself.
      onFatal.accept(bug);
    }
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

  private List<Reading> map(String topic, ByteBuffer payload) {
    int size = payload.remaining();
    if (size > config.maxPayload().bytes()) {
      tally.skip(
          NAME, Tally.Reason.OVERSIZED, topic + ": " + size + " bytes exceed mqtt.max-payload");
      return List.of();
    }
    var bytes = new byte[size];
    payload.get(payload.position(), bytes);
    try {
      return List.of(mapping.map(topic, bytes));
    } catch (RuntimeException | StackOverflowError e) {
      // A plug-in may throw anything.
      tally.skip(
          NAME,
          Tally.Reason.UNDECODABLE,
          topic + ": " + (e instanceof IllegalArgumentException ? e.getMessage() : e));
      return List.of();
    }
  }
}
