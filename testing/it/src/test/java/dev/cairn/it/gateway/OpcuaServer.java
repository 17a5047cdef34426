package dev.cairn.it.gateway;

import dev.cairn.it.cluster.Command;
import dev.cairn.net.tls.Tls;
import dev.cairn.net.tls.TlsConfig;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import org.eclipse.milo.opcua.sdk.server.EndpointConfig;
import org.eclipse.milo.opcua.sdk.server.ManagedNamespaceWithLifecycle;
import org.eclipse.milo.opcua.sdk.server.OpcUaServer;
import org.eclipse.milo.opcua.sdk.server.OpcUaServerConfig;
import org.eclipse.milo.opcua.sdk.server.identity.UsernameIdentityValidator;
import org.eclipse.milo.opcua.sdk.server.items.DataItem;
import org.eclipse.milo.opcua.sdk.server.items.MonitoredItem;
import org.eclipse.milo.opcua.sdk.server.nodes.UaVariableNode;
import org.eclipse.milo.opcua.sdk.server.util.SubscriptionModel;
import org.eclipse.milo.opcua.stack.core.NodeIds;
import org.eclipse.milo.opcua.stack.core.security.DefaultApplicationGroup;
import org.eclipse.milo.opcua.stack.core.security.DefaultCertificateManager;
import org.eclipse.milo.opcua.stack.core.security.DefaultServerCertificateValidator;
import org.eclipse.milo.opcua.stack.core.security.MemoryCertificateQuarantine;
import org.eclipse.milo.opcua.stack.core.security.MemoryCertificateStore;
import org.eclipse.milo.opcua.stack.core.security.MemoryTrustListManager;
import org.eclipse.milo.opcua.stack.core.security.RsaSha256CertificateFactory;
import org.eclipse.milo.opcua.stack.core.security.SecurityPolicy;
import org.eclipse.milo.opcua.stack.core.types.builtin.DataValue;
import org.eclipse.milo.opcua.stack.core.types.builtin.LocalizedText;
import org.eclipse.milo.opcua.stack.core.types.builtin.StatusCode;
import org.eclipse.milo.opcua.stack.core.types.builtin.Variant;
import org.eclipse.milo.opcua.stack.core.types.enumerated.MessageSecurityMode;
import org.eclipse.milo.opcua.stack.transport.server.tcp.OpcTcpServerTransport;
import org.eclipse.milo.opcua.stack.transport.server.tcp.OpcTcpServerTransportConfig;

/// Milo's server with one variable. It offers an encrypted channel, and requires a password.
final class OpcuaServer implements AutoCloseable {
  private final OpcUaServer server;
  private final Factory factory;

  /// Writes `ua-server` and `ua-client`, each as `.pem` and `.key`.
  static void createCertificates(Path dir) {
    for (var name : List.of("ua-server", "ua-client")) {
      var line =
          "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=NAME -keyout NAME.key -out NAME.pem -addext subjectAltName=URI:urn:NAME,IP:127.0.0.1 -addext keyUsage=digitalSignature,nonRepudiation,keyEncipherment,dataEncipherment,keyCertSign -addext extendedKeyUsage=serverAuth,clientAuth";
      Command.run(
              new ProcessBuilder(line.replace("NAME", name).split(" ", -1)).directory(dir.toFile()),
              "")
          .assertSuccess();
    }
  }

  OpcuaServer(Path dir, int port, String password) throws Exception {
    var files =
        Tls.once(
                new TlsConfig(
                    dir + "/ua-client.pem",
                    dir + "/ua-server.pem",
                    dir + "/ua-server.key",
                    List.of()))
            .credentials();
    var own = files.chain().getFirst();
    var trusted = new MemoryTrustListManager();
    trusted.setTrustedCertificates(files.authorities());
    var quarantine = new MemoryCertificateQuarantine();
    var group =
        DefaultApplicationGroup.createAndInitialize(
            trusted,
            new MemoryCertificateStore(),
            new RsaSha256CertificateFactory() {
              @Override
              protected KeyPair createRsaSha256KeyPair() {
                return new KeyPair(own.getPublicKey(), files.key());
              }

              @Override
              protected X509Certificate[] createRsaSha256CertificateChain(KeyPair keys) {
                return new X509Certificate[] {own};
              }
            },
            new DefaultServerCertificateValidator(trusted, quarantine));
    var discovery =
        EndpointConfig.newBuilder()
            .setBindAddress("127.0.0.1")
            .setHostname("127.0.0.1")
            .setBindPort(port)
            .setCertificate(own)
            .addTokenPolicy(OpcUaServerConfig.USER_TOKEN_POLICY_USERNAME);
    var secure =
        discovery
            .copy()
            .setSecurityPolicy(SecurityPolicy.Basic256Sha256)
            .setSecurityMode(MessageSecurityMode.SignAndEncrypt);
    var config =
        OpcUaServerConfig.builder()
            .setApplicationUri("urn:ua-server")
            .setEndpoints(Set.of(discovery.build(), secure.build()))
            .setCertificateManager(new DefaultCertificateManager(quarantine, group))
            .setIdentityValidator(
                new UsernameIdentityValidator(login -> login.getPassword().equals(password)))
            .build();
    server =
        new OpcUaServer(
            config,
            _ -> new OpcTcpServerTransport(OpcTcpServerTransportConfig.newBuilder().build()));
    factory = new Factory(server);
    factory.startup();
    server.startup().get();
  }

  void set(double value, StatusCode quality) {
    factory.temperature.setValue(new DataValue(new Variant(value), quality));
  }

  List<MessageSecurityMode> sessionModes() {
    return server.getSessionManager().getAllSessions().stream()
        .map(session -> session.getEndpoint().getSecurityMode())
        .toList();
  }

  @Override
  public void close() {
    factory.shutdown();
    server.shutdown().join();
  }

  private static final class Factory extends ManagedNamespaceWithLifecycle {
    private final SubscriptionModel sampling;
    private final UaVariableNode temperature;

    Factory(OpcUaServer server) {
      super(server, "urn:factory");
      sampling = new SubscriptionModel(server, this);
      getLifecycleManager().addLifecycle(sampling);
      temperature =
          new UaVariableNode.UaVariableNodeBuilder(getNodeContext())
              .setNodeId(newNodeId("Oven.Temperature"))
              .setBrowseName(newQualifiedName("Temperature"))
              .setDisplayName(LocalizedText.english("Temperature"))
              .setDataType(NodeIds.Double)
              .buildAndAdd();
    }

    @Override
    public void onDataItemsCreated(List<DataItem> items) {
      sampling.onDataItemsCreated(items);
    }

    @Override
    public void onDataItemsModified(List<DataItem> items) {
      sampling.onDataItemsModified(items);
    }

    @Override
    public void onDataItemsDeleted(List<DataItem> items) {
      sampling.onDataItemsDeleted(items);
    }

    @Override
    public void onMonitoringModeChanged(List<MonitoredItem> items) {
      sampling.onMonitoringModeChanged(items);
    }
  }
}
