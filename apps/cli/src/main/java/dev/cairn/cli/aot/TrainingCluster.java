package dev.cairn.cli.aot;

import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.rpc.tls.TlsConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// How to reach the training's cluster. It requires mutual TLS, so that no other user of the
/// machine can make it write files. Its servers and clients share one throwaway certificate.
///
/// @param work the directory of the training
record TrainingCluster(String pdAddress, Path work) {
  /// The commands that create the certificates, in `work`.
  static final List<String> CERTIFICATE_COMMANDS =
      List.of("cert ca", "cert issue training --host 127.0.0.1");

  private static final String CA = "certs/ca.pem";
  private static final String CERTIFICATE = "certs/training.pem";
  private static final String KEY = "certs/training.key";

  /// The settings of a server that runs in `work`. PD and a store name the CA differently.
  static String securitySettings(String caSetting) {
    return """
    security.%s = "%s"
    security.cert-path = "%s"
    security.key-path = "%s"
    """
        .formatted(caSetting, CA, CERTIFICATE, KEY);
  }

  ClusterFlags flags(Duration timeout) {
    return new ClusterFlags(
        List.of(pdAddress),
        timeout,
        new TlsConfig(file(CA), file(CERTIFICATE), file(KEY), List.of()));
  }

  /// The connection flags of a command.
  List<String> arguments() {
    return List.of(
        "--pd=" + pdAddress,
        "--ca-path=" + file(CA),
        "--cert-path=" + file(CERTIFICATE),
        "--key-path=" + file(KEY));
  }

  private String file(String name) {
    return work.resolve(name).toString();
  }
}
