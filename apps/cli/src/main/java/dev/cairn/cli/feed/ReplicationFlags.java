package dev.cairn.cli.feed;

import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.raw.RawCommand;
import dev.cairn.client.CairnClient;
import dev.cairn.net.tls.TlsConfig;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The connection flags for a primary and its standby.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
final class ReplicationFlags {
  @Option(
      names = "--from",
      paramLabel = "HOST:PORT[,...]",
      split = ",",
      hideParamSyntax = true,
      description = "PD addresses of the primary.")
  private List<String> from = List.of();

  @Option(
      names = "--to",
      paramLabel = "HOST:PORT[,...]",
      split = ",",
      hideParamSyntax = true,
      required = true,
      description = "PD addresses of the standby.")
  private List<String> to = List.of();

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      description = "Use API V2 and this keyspace. Default: API V1.")
  private @Nullable String keyspace;

  @Option(
      names = "--to-keyspace",
      paramLabel = "NAME",
      description = "The standby's keyspace. Default: --keyspace.")
  private @Nullable String toKeyspace;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      converter = RawCommand.SecondsConverter.class,
      description = "Request timeout, including retries. Default: 60s.")
  private Duration timeout = Duration.ofMinutes(1);

  @Option(
      names = "--ca-path",
      paramLabel = "FILE",
      description = "CA certificate (PEM) that verifies the primary. Enables TLS for it.")
  private String caPath = "";

  @Option(
      names = "--cert-path",
      paramLabel = "FILE",
      description = "Client certificate (PEM) for the primary.")
  private String certPath = "";

  @Option(
      names = "--key-path",
      paramLabel = "FILE",
      description = "Private key (PEM) for --cert-path.")
  private String keyPath = "";

  @Option(
      names = "--to-ca-path",
      paramLabel = "FILE",
      description = "CA certificate (PEM) that verifies the standby. Enables TLS for it.")
  private String toCaPath = "";

  @Option(
      names = "--to-cert-path",
      paramLabel = "FILE",
      description = "Client certificate (PEM) for the standby.")
  private String toCertPath = "";

  @Option(
      names = "--to-key-path",
      paramLabel = "FILE",
      description = "Private key (PEM) for --to-cert-path.")
  private String toKeyPath = "";

  boolean hasPrimary() {
    return !from.isEmpty();
  }

  @Nullable String keyspace() {
    return keyspace;
  }

  ClusterFlags primary() {
    return new ClusterFlags(from, timeout, new TlsConfig(caPath, certPath, keyPath, List.of()));
  }

  CairnClient connectPrimary() {
    return connect(primary(), keyspace);
  }

  ClusterFlags standby() {
    return new ClusterFlags(to, timeout, new TlsConfig(toCaPath, toCertPath, toKeyPath, List.of()));
  }

  CairnClient connectStandby() {
    return connect(standby(), toKeyspace == null ? keyspace : toKeyspace);
  }

  private static CairnClient connect(ClusterFlags cluster, @Nullable String name) {
    return (name == null ? cluster.clientBuilder() : cluster.clientBuilder().keyspace(name))
        .connect();
  }
}
