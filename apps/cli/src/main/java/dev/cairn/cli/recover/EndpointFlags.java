package dev.cairn.cli.recover;

import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.net.recovery.RecoveryClient;
import dev.cairn.rpc.tls.Tls;
import dev.cairn.rpc.tls.TlsConfig;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Option;

/// How `cairn pd-recover` reaches PD. Upstream's names work too, with one dash or two.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
final class EndpointFlags {
  /// The request that finishes a recovery writes all Regions.
  private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(2);

  @Option(
      names = {"--endpoints", "-endpoints", "--pd"},
      paramLabel = "URL[,...]",
      split = ",",
      hideParamSyntax = true,
      description = "Client URLs of the new PD. Default: http://127.0.0.1:2379.")
  private List<String> endpoints = List.of("127.0.0.1:2379");

  @Option(
      names = {"--ca-path", "--cacert", "-cacert"},
      paramLabel = "FILE",
      description = "CA certificate (PEM) that verifies PD. Enables TLS.")
  private String caPath = "";

  @Option(
      names = {"--cert-path", "--cert", "-cert"},
      paramLabel = "FILE",
      description = "Client certificate (PEM). With roles, it must be an admin's.")
  private String certPath = "";

  @Option(
      names = {"--key-path", "--key", "-key"},
      paramLabel = "FILE",
      description = "Private key (PEM) for --cert-path.")
  private String keyPath = "";

  RecoveryClient client() {
    var config = new TlsConfig(caPath, certPath, keyPath, List.of());
    if (!config.isOn()) {
      ClusterFlags.refuseHttps(endpoints, "pass the CA certificate with --ca-path");
    }
    return new RecoveryClient(endpoints, Tls.once(config), REQUEST_TIMEOUT);
  }
}
