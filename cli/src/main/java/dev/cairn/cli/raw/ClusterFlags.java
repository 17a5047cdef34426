package dev.cairn.cli.raw;

import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.tls.Tls;
import dev.cairn.net.tls.TlsConfig;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Option;

/// The flags of every command that talks to a cluster.
public final class ClusterFlags {
  @Option(
      names = "--pd",
      paramLabel = "HOST:PORT[,...]",
      split = ",",
      hideParamSyntax = true,
      description = "Where PD is. Default: 127.0.0.1:2379.")
  private List<String> pd = List.of("127.0.0.1:2379");

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to try. Default: 10.")
  private int timeoutSeconds = 10;

  @Option(
      names = "--ca-path",
      paramLabel = "FILE",
      description = "Speak TLS, and trust servers with a certificate of this authority.")
  private String caPath = "";

  @Option(
      names = "--cert-path",
      paramLabel = "FILE",
      description = "Show this certificate, where one is asked for.")
  private String certPath = "";

  @Option(names = "--key-path", paramLabel = "FILE", description = "Its private key.")
  private String keyPath = "";

  /// For picocli.
  public ClusterFlags() {}

  /// PD's addresses.
  public List<String> pd() {
    return pd;
  }

  /// How long to try.
  public Duration timeout() {
    return Duration.ofSeconds(timeoutSeconds);
  }

  /// Connections to that cluster.
  public ClusterConnection connect(int eventLoopThreads) {
    return ClusterConnection.connect(pd, timeout(), eventLoopThreads, tls());
  }

  /// The same for much work at once: half of the processors move bytes, the others have to say
  /// what.
  public ClusterConnection connectForLoad() {
    return connect(Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
  }

  /// How connections are secured.
  public Tls tls() {
    return Tls.once(new TlsConfig(caPath, certPath, keyPath, List.of()));
  }
}
