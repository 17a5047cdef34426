package dev.cairn.it.gateway;

import dev.cairn.it.cluster.Command;
import dev.cairn.rpc.tls.Tls;
import dev.cairn.rpc.tls.TlsConfig;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.eclipse.milo.opcua.sdk.server.EndpointConfig;
import org.eclipse.milo.opcua.sdk.server.ManagedNamespaceWithLifecycle;
import org.eclipse.milo.opcua.sdk.server.OpcUaServer;
import org.eclipse.milo.opcua.sdk.server.OpcUaServerConfig;
import org.eclipse.milo.opcua.sdk.server.identity.AnonymousIdentityValidator;
import org.eclipse.milo.opcua.sdk.server.identity.UsernameIdentityValidator;
import org.eclipse.milo.opcua.sdk.server.items.DataItem;
import org.eclipse.milo.opcua.sdk.server.items.MonitoredItem;
import org.eclipse.milo.opcua.sdk.server.nodes.UaVariableNode;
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
import org.eclipse.milo.opcua.stack.core.types.builtin.unsigned.UInteger;
import org.eclipse.milo.opcua.stack.core.types.enumerated.MessageSecurityMode;
import org.eclipse.milo.opcua.stack.core.types.structured.ReadValueId;
import org.eclipse.milo.opcua.stack.transport.server.tcp.OpcTcpServerTransport;
import org.eclipse.milo.opcua.stack.transport.server.tcp.OpcTcpServerTransportConfig;

/// Milo's server with a number and a text. It offers an encrypted channel, and requires the
/// password unless it is empty.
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
            .addTokenPolicy(OpcUaServerConfig.USER_TOKEN_POLICY_USERNAME)
            .addTokenPolicy(OpcUaServerConfig.USER_TOKEN_POLICY_ANONYMOUS);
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
                password.isEmpty()
                    ? AnonymousIdentityValidator.INSTANCE
                    : new UsernameIdentityValidator(login -> login.getPassword().equals(password)))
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
    factory.set(new DataValue(new Variant(value), quality));
  }

  void limitQueues(int size) {
    factory.queueSizeMax = size;
  }

  int subscriptionCount() {
    return server.getSubscriptions().size();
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
    private final List<DataItem> monitored = new ArrayList<>();
    private final UaVariableNode temperature;
    private volatile int queueSizeMax = Integer.MAX_VALUE;

    Factory(OpcUaServer server) {
      super(server, "urn:factory");
      temperature =
          new UaVariableNode.UaVariableNodeBuilder(getNodeContext())
              .setNodeId(newNodeId("Oven.Temperature"))
              .setBrowseName(newQualifiedName("Temperature"))
              .setDisplayName(LocalizedText.english("Temperature"))
              .setDataType(NodeIds.Double)
              .buildAndAdd();
      new UaVariableNode.UaVariableNodeBuilder(getNodeContext())
          .setNodeId(newNodeId("Oven.State"))
          .setBrowseName(newQualifiedName("State"))
          .setDisplayName(LocalizedText.english("State"))
          .setDataType(NodeIds.String)
          .buildAndAdd();
    }

    @Override
    public RevisedDataItemParameters onCreateDataItem(
        ReadValueId node, Double interval, UInteger queueSize) {
      return new RevisedDataItemParameters(
          interval, UInteger.valueOf(Math.min(queueSize.intValue(), queueSizeMax)));
    }

    @Override
    public synchronized void onDataItemsCreated(List<DataItem> items) {
      for (var item : items) {
        if (item.getReadValueId().getNodeId().equals(temperature.getNodeId())) {
          monitored.add(item);
          item.setValue(temperature.getValue());
        } else {
          item.setValue(new DataValue(new Variant("heating")));
        }
      }
    }

    /// Reports every change, so that no test depends on when the server samples.
    synchronized void set(DataValue value) {
      temperature.setValue(value);
      monitored.forEach(item -> item.setValue(value));
    }

    @Override
    public void onDataItemsModified(List<DataItem> items) {}

    @Override
    public synchronized void onDataItemsDeleted(List<DataItem> items) {
      monitored.removeAll(items);
    }

    @Override
    public void onMonitoringModeChanged(List<MonitoredItem> items) {}
  }
}
