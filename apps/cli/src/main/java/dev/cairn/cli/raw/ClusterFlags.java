package dev.cairn.cli.raw;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.CairnClient;
import dev.cairn.client.CairnClientBuilder;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.policy.CircuitBreakerPolicy;
import dev.cairn.net.tls.Tls;
import dev.cairn.net.tls.TlsConfig;
import dev.cairn.tools.bench.ClusterAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Option;

/// The connection flags of every command that talks to a cluster.
public final class ClusterFlags {
  @Option(
      names = "--pd",
      paramLabel = "HOST:PORT[,...]",
      split = ",",
      hideParamSyntax = true,
      description = "PD addresses. Default: 127.0.0.1:2379.")
  private List<String> pd = List.of("127.0.0.1:2379");

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "Request timeout, including retries. Default: 10.")
  private int timeoutSeconds = 10;

  @Option(
      names = "--ca-path",
      paramLabel = "FILE",
      description = "CA certificate (PEM) that verifies the servers. Enables TLS.")
  private String caPath = "";

  @Option(
      names = "--cert-path",
      paramLabel = "FILE",
      description = "Client certificate (PEM), for servers that require one.")
  private String certPath = "";

  @Option(
      names = "--key-path",
      paramLabel = "FILE",
      description = "Private key (PEM) for --cert-path.")
  private String keyPath = "";

  /// For picocli.
  public ClusterFlags() {}

  /// For a command that has its own flags, because it talks to two clusters.
  public ClusterFlags(List<String> pd, int timeoutSeconds, TlsConfig tls) {
    this.pd = pd;
    this.timeoutSeconds = timeoutSeconds;
    this.caPath = tls.caPath();
    this.certPath = tls.certPath();
    this.keyPath = tls.keyPath();
  }

  /// PD's addresses.
  public List<String> pd() {
    return pd;
  }

  /// The request timeout, including retries.
  public Duration timeout() {
    return Duration.ofSeconds(timeoutSeconds);
  }

  /// Connects to the cluster.
  public ClusterConnection connect(int eventLoopThreads) {
    return ClusterConnection.connect(pd, timeout(), eventLoopThreads, tls());
  }

  /// Connects for a benchmark: half of the processors run event loops, and the rest generate load.
  public ClusterConnection connectForLoad() {
    return connect(Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
  }

  /// The cluster, for a benchmark that opens its own connections.
  public ClusterAddress address() {
    return new ClusterAddress(pd, timeout(), tls());
  }

  /// A builder of a client with the settings of these flags.
  public CairnClientBuilder clientBuilder() {
    var config = tlsConfig(pd);
    var builder =
        CairnClient.builder(String.join(",", pd))
            .timeout(timeout())
            .connectTimeout(timeout())
            .circuitBreaker(CircuitBreakerPolicy.DISABLED)
            .ioThreads(1);
    if (!config.isOn()) {
      return builder;
    }
    if (caPath.isEmpty()) {
      return builder.tlsWithDefaultCas(Path.of(certPath), Path.of(keyPath));
    }
    return certPath.isEmpty()
        ? builder.tls(Path.of(caPath))
        : builder.tls(Path.of(caPath), Path.of(certPath), Path.of(keyPath));
  }

  /// The TLS configuration for the addresses of `--pd`.
  public Tls tls() {
    return tls(pd);
  }

  /// The TLS configuration for `addresses`. Refuses an `https://` address if TLS is off.
  public Tls tls(List<String> addresses) {
    return Tls.once(tlsConfig(addresses));
  }

  private TlsConfig tlsConfig(List<String> addresses) {
    var config = new TlsConfig(caPath, certPath, keyPath, List.of());
    if (!config.isOn()) {
      refuseHttps(addresses, "pass the CA certificate with --ca-path");
    }
    return config;
  }

  /// Throws [CairnException] with `advice` if one of the addresses asks for TLS.
  public static void refuseHttps(List<String> addresses, String advice) {
    for (var address : addresses) {
      if (address.strip().toLowerCase(Locale.ROOT).startsWith("https://")) {
        throw new CairnException(ErrorCode.CONFIG_INVALID, address + " needs TLS; " + advice);
      }
    }
  }
}
