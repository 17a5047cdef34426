package dev.cairn.gateway.source;

import com.hivemq.client.mqtt.MqttClientSslConfig;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.Mqtt5ClientBuilder;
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
import dev.cairn.net.tls.Credentials;
import dev.cairn.net.tls.Tls;
import io.reactivex.schedulers.Schedulers;
// write.
// broker keeps the rest, whatever their size and QoS.
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/// Subscribes with QoS 1 in a persistent MQTT 5 session, and acknowledges each message after its
///
/// Messages are handled on the client's network thread. A full inbox blocks that thread, so the
public record MqttSource(
    GatewayConfig.Mqtt config,
    Mapping mapping,
    Inbox inbox,
    Tally tally,
    Consumer<Throwable> onFatal)
    implements Connection {
  public static final String NAME = "mqtt";

  private static final int UNACKNOWLEDGED_MAX = 8_192;

  /// The broker discards a larger packet.
  private static final int PACKET_BYTES_MAX = 16 << 20;

  private static final int PROPERTY_BYTES = 64;
  private static final int KEEP_ALIVE_SECONDS = 15;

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
    var lost = new CompletableFuture<Void>();
    var client =
        builder()
            .addDisconnectedListener(context -> lost.completeExceptionally(context.getCause()))
            .buildAsync();
    var _ =
        client
            .toRx()
            .publishes(MqttGlobalPublishFilter.ALL, true)
            .subscribe(this::receive, lost::completeExceptionally);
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

  private void receive(Mqtt5Publish message) {
    int size = message.getPayload().map(ByteBuffer::remaining).orElse(0);
    try {
      // A skipped message is queued too: acknowledgements go in order, so the client holds it as
      // long.
      inbox.put(
          new Inbox.Message(
              NAME, map(message, size), size + headerBytes(message), message::acknowledge));
    } catch (Throwable bug) {
      // If this listener threw, the client would acknowledge the following messages by itself.
      onFatal.accept(bug);
    }
  }

  private static int headerBytes(Mqtt5Publish message) {
    int bytes =
        message.getTopic().toString().length()
            + message.getCorrelationData().map(ByteBuffer::remaining).orElse(0);
    bytes +=
        message.getContentType().toString().length()
            + message.getResponseTopic().toString().length();
    for (var property : message.getUserProperties().asList()) {
      bytes += PROPERTY_BYTES + property.toString().length();
    }
    // The client keeps text both as bytes and as a string.
    return 3 * bytes;
  }

  private List<Reading> map(Mqtt5Publish message, int size) {
    var topic = message.getTopic().toString();
    if (size > config.maxPayload().bytes()) {
      tally.skip(
          NAME, Tally.Reason.OVERSIZED, topic + ": " + size + " bytes exceed mqtt.max-payload");
      return List.of();
    }
    try {
      return List.of(mapping.map(topic, message.getPayloadAsBytes()));
    } catch (RuntimeException | StackOverflowError e) {
      // A plug-in may throw anything.
      tally.skip(
          NAME,
          Tally.Reason.UNDECODABLE,
          topic + ": " + (e instanceof IllegalArgumentException ? e.getMessage() : e));
      return List.of();
    }
  }

  private Mqtt5ClientBuilder builder() throws IOException {
    var broker = HostPort.parse(config.addr(), "mqtt.addr");
    var builder =
        Mqtt5Client.builder()
            .identifier(config.clientId())
            .serverHost(broker.host())
            .serverPort(broker.port())
            .executorConfig()
            .nettyThreads(1)
            .applicationScheduler(Schedulers.from(Runnable::run))
            .applyExecutorConfig();
    if (!config.username().isEmpty()) {
      builder =
          builder
              .simpleAuth()
              .username(config.username())
              .password(SecretFile.read(config.passwordPath()).getBytes(StandardCharsets.UTF_8))
              .applySimpleAuth();
    }
    try (var tls = Tls.once(config.tls().toConfig())) {
      return tls.isOn() ? builder.sslConfig(sslConfig(tls.credentials())) : builder;
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot initialize TLS: " + e, e);
    }
  }

  private static MqttClientSslConfig sslConfig(Credentials files)
      throws GeneralSecurityException, IOException {
    var store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (var authority : files.authorities()) {
      store.setCertificateEntry("ca" + store.size(), authority);
    }
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store.size() == 0 ? null : store);
    if (files.key() != null) {
      store.setKeyEntry(
          "own", files.key(), new char[0], files.chain().toArray(X509Certificate[]::new));
    }
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, new char[0]);
    return MqttClientSslConfig.builder().trustManagerFactory(trust).keyManagerFactory(keys).build();
  }
}
