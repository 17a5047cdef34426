package dev.cairn.cli.raw;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.CairnClient;
import dev.cairn.client.CairnClientBuilder;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.policy.CircuitBreakerPolicy;
import dev.cairn.rpc.tls.Tls;
import dev.cairn.rpc.tls.TlsConfig;
import dev.cairn.tools.bench.ClusterAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import picocli.CommandLine.Option;

/// The connection flags of every command that talks to a cluster.
public final class ClusterFlags {
  private static final String LOCAL_PD = "127.0.0.1:2379";

  @Option(
      names = "--pd",
      paramLabel = "HOST:PORT[,...]",
      split = ",",
      hideParamSyntax = true,
      description = "PD addresses. Default: those of 'cairn context', or 127.0.0.1:2379.")
  private List<String> pd = List.of();

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      converter = RawCommand.SecondsConverter.class,
      description = "Request timeout, including retries. Default: 10s.")
  private Duration timeout = Duration.ofSeconds(10);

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
  public ClusterFlags(List<String> pd, Duration timeout, TlsConfig tls) {
    this.pd = pd;
    this.timeout = timeout;
    this.caPath = tls.caPath();
    this.certPath = tls.certPath();
    this.keyPath = tls.keyPath();
  }

  /// For a command that would damage a real cluster.
  public void ignoreSavedContext() {
    pd = pd.isEmpty() ? List.of(LOCAL_PD) : pd;
  }

  /// PD's addresses.
  public List<String> pd() {
    return pd.isEmpty()
        ? List.of(SavedContext.read().getProperty("pd", LOCAL_PD).split(",", -1))
        : pd;
  }

  /// The request timeout, including retries.
  public Duration timeout() {
    return timeout;
  }

  /// Connects to the cluster.
  public ClusterConnection connect(int eventLoopThreads) {
    return ClusterConnection.connect(pd(), timeout(), eventLoopThreads, tls());
  }

  /// Connects for a benchmark: half of the processors run event loops, and the rest generate load.
  public ClusterConnection connectForLoad() {
    return connect(loadThreads());
  }

  /// Like [#clientBuilder], with the threads of [#connectForLoad].
  public CairnClientBuilder clientBuilderForLoad() {
    return clientBuilder().ioThreads(loadThreads());
  }

  private static int loadThreads() {
    return Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
  }

  /// The cluster, for a benchmark that opens its own connections.
  public ClusterAddress address() {
    return new ClusterAddress(pd(), timeout(), tls());
  }

  /// A builder of a client with the settings of these flags.
  public CairnClientBuilder clientBuilder() {
    var config = tlsConfig(pd());
    var builder =
        CairnClient.builder(String.join(",", pd()))
            .name("cairn-cli")
            .timeout(timeout())
            .connectTimeout(timeout())
            .circuitBreaker(CircuitBreakerPolicy.DISABLED)
            .ioThreads(1);
    if (!config.isOn()) {
      return builder;
    }
    var ca = Path.of(config.caPath());
    var certificate = Path.of(config.certPath());
    var key = Path.of(config.keyPath());
    if (config.caPath().isEmpty()) {
      return builder.tlsWithDefaultCas(certificate, key);
    }
    return config.certPath().isEmpty() ? builder.tls(ca) : builder.tls(ca, certificate, key);
  }

  /// The TLS configuration for the addresses of `--pd`.
  public Tls tls() {
    return tls(pd());
  }

  /// The TLS configuration for `addresses`. Refuses an `https://` address if TLS is off.
  public Tls tls(List<String> addresses) {
    return Tls.once(tlsConfig(addresses));
  }

  /// The flags on the command line that can be saved.
  Map<String, String> given() {
    var given =
        new HashMap<>(
            Map.of(
                "pd",
                String.join(",", pd),
                "ca-path",
                caPath,
                "cert-path",
                certPath,
                "key-path",
                keyPath));
    given.values().removeIf(String::isEmpty);
    return given;
  }

  private TlsConfig tlsConfig(List<String> addresses) {
    // The saved files are only for the saved cluster.
    var saved = pd.isEmpty() && addresses.equals(pd()) ? SavedContext.read() : new Properties();
    saved.putAll(given());
    var config =
        new TlsConfig(
            saved.getProperty("ca-path", ""),
            saved.getProperty("cert-path", ""),
            saved.getProperty("key-path", ""),
            List.of());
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
