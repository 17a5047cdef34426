package dev.cairn.gateway.source;

import com.hivemq.client.mqtt.MqttClient;
import com.hivemq.client.mqtt.MqttClientBuilder;
import com.hivemq.client.mqtt.MqttClientSslConfig;
import com.hivemq.client.mqtt.mqtt3.Mqtt3AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.tls.Credentials;
import dev.cairn.rpc.tls.Tls;
import io.reactivex.schedulers.Schedulers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/// Creates MQTT clients, with the current contents of the password and TLS files. Listeners run on
/// the network thread.
///
/// @param lost fails when the connection ends
record MqttClients(GatewayConfig.Mqtt config, CompletableFuture<Void> lost) {
  Mqtt5AsyncClient version5() throws IOException {
    var builder = builder().useMqttVersion5();
    return (config.username().isEmpty()
            ? builder
            : builder
                .simpleAuth()
                .username(config.username())
                .password(password())
                .applySimpleAuth())
        .buildAsync();
  }

  Mqtt3AsyncClient version3() throws IOException {
    var builder = builder().useMqttVersion3();
    return (config.username().isEmpty()
            ? builder
            : builder
                .simpleAuth()
                .username(config.username())
                .password(password())
                .applySimpleAuth())
        .buildAsync();
  }

  private byte[] password() {
    return SecretFile.read(config.passwordPath()).getBytes(StandardCharsets.UTF_8);
  }

  private MqttClientBuilder builder() throws IOException {
    var broker = HostPort.parse(config.addr(), "mqtt.addr");
    var builder =
        MqttClient.builder()
            .identifier(config.clientId())
            .serverHost(broker.host())
            .serverPort(broker.port())
            .executorConfig()
            .nettyThreads(1)
            .applicationScheduler(Schedulers.from(Runnable::run))
            .applyExecutorConfig()
            .addDisconnectedListener(context -> lost.completeExceptionally(context.getCause()));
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
