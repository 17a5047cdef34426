package dev.cairn.gateway.source;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.rpc.tls.Credentials;
import dev.cairn.rpc.tls.Tls;
import java.io.IOException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.eclipse.milo.opcua.sdk.client.DiscoveryClient;
import org.eclipse.milo.opcua.sdk.client.OpcUaClient;
import org.eclipse.milo.opcua.sdk.client.OpcUaClientConfigBuilder;
import org.eclipse.milo.opcua.sdk.client.identity.UsernameProvider;
import org.eclipse.milo.opcua.stack.core.UaException;
import org.eclipse.milo.opcua.stack.core.security.DefaultClientCertificateValidator;
import org.eclipse.milo.opcua.stack.core.security.MemoryCertificateQuarantine;
import org.eclipse.milo.opcua.stack.core.security.MemoryTrustListManager;
import org.eclipse.milo.opcua.stack.core.security.SecurityPolicy;
import org.eclipse.milo.opcua.stack.core.types.builtin.LocalizedText;
import org.eclipse.milo.opcua.stack.core.types.builtin.unsigned.UInteger;
import org.eclipse.milo.opcua.stack.core.types.enumerated.MessageSecurityMode;
import org.eclipse.milo.opcua.stack.core.util.CertificateUtil;
import org.eclipse.milo.opcua.stack.core.util.EndpointUtil;
import org.eclipse.milo.opcua.stack.core.util.validation.ValidationCheck;

/// Creates OPC UA clients. With certificates, they accept only a signed and encrypted channel to a
/// trusted server.
final class OpcuaClients {
  /// Best first.
  private static final List<SecurityPolicy> POLICIES =
      List.of(
          SecurityPolicy.Aes256_Sha256_RsaPss,
          SecurityPolicy.Basic256Sha256,
          SecurityPolicy.Aes128_Sha256_RsaOaep);

  private static final int TIMEOUT_MILLIS = 15_000;

  private OpcuaClients() {}

  /// Asks the server for its endpoints. The result is not connected.
  static OpcUaClient create(GatewayConfig.Opcua config)
      throws IOException, UaException, ExecutionException, InterruptedException {
    var settings = settings(config);
    boolean isSecure = config.tls().toConfig().isOn();
    var mode = isSecure ? MessageSecurityMode.SignAndEncrypt : MessageSecurityMode.None;
    var policies = isSecure ? POLICIES : List.of(SecurityPolicy.None);
    var offered =
        DiscoveryClient.getEndpoints(config.url())
            .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
            .get();
    var endpoint =
        policies.stream()
            .flatMap(policy ->
                offered.stream()
                    .filter(each ->
                        each.getSecurityMode() == mode
                            && policy.getUri().equals(each.getSecurityPolicyUri())
                            && String.valueOf(each.getEndpointUrl()).startsWith("opc.tcp:")))
            .findFirst()
            .orElseThrow(() ->
                new IOException(
                    "the server has no endpoint with the mode "
                        + mode
                        + " and a policy of "
                        + policies
                        + "; see opcua.tls"));
    // Servers often advertise a name that only they can resolve.
    return OpcUaClient.create(
        settings
            .setEndpoint(
                EndpointUtil.updateUrl(
                    endpoint,
                    EndpointUtil.getHost(config.url()),
                    EndpointUtil.getPort(config.url())))
            .build());
  }

  /// Reads the files. Throws [CairnException] (CONFIG_INVALID).
  static OpcUaClientConfigBuilder settings(GatewayConfig.Opcua config) {
    var settings =
        new OpcUaClientConfigBuilder()
            .setApplicationName(LocalizedText.english("Cairn gateway"))
            .setApplicationUri("urn:cairn:gateway")
            .setRequestTimeout(UInteger.valueOf(TIMEOUT_MILLIS));
    if (!config.username().isEmpty()) {
      settings.setIdentityProvider(
          new UsernameProvider(config.username(), SecretFile.read(config.passwordPath())));
    }
    try (var tls = Tls.once(config.tls().toConfig())) {
      return tls.isOn() ? secure(settings, tls.credentials()) : settings;
    }
  }

  private static OpcUaClientConfigBuilder secure(
      OpcUaClientConfigBuilder settings, Credentials files) {
    var own = files.chain().getFirst();
    var uri =
        CertificateUtil.getSanUri(own)
            .filter(_ -> own.getPublicKey().getAlgorithm().equals("RSA"))
            .orElseThrow(() ->
                new CairnException(
                    ErrorCode.CONFIG_INVALID,
                    "opcua.tls.cert-path needs an RSA certificate with a URI among its subject alternative names"));
    var trusted = new MemoryTrustListManager();
    trusted.setTrustedCertificates(files.authorities());
    var checks =
        Set.of(ValidationCheck.HOSTNAME, ValidationCheck.VALIDITY, ValidationCheck.APPLICATION_URI);
    return settings
        .setApplicationUri(uri)
        .setCertificate(own)
        .setCertificateChain(files.chain().toArray(X509Certificate[]::new))
        .setKeyPair(new KeyPair(own.getPublicKey(), files.key()))
        .setCertificateValidator(
            new DefaultClientCertificateValidator(
                trusted, checks, new MemoryCertificateQuarantine()));
  }
}
