package dev.cairn.cli.raw;

import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.tls.Tls;
import dev.cairn.net.tls.TlsConfig;
import java.time.Duration;
import java.util.List;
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

  /// The TLS configuration.
  public Tls tls() {
    return Tls.once(new TlsConfig(caPath, certPath, keyPath, List.of()));
  }
}
