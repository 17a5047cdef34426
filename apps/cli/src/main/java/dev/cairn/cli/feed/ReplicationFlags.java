package dev.cairn.cli.feed;

import dev.cairn.cli.ctl.HttpRevocations;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.raw.RawCommand;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.rpc.tls.TlsConfig;
import dev.cairn.tools.replicate.Site;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The connection flags for a primary and its standby.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
final class ReplicationFlags {
  /// A forced cut-over must not wait long for a primary that is probably down.
  private static final Duration LOST_PRIMARY_TIMEOUT = Duration.ofSeconds(2);

  /// A store that is down must not hold up the copy of revoked keys.
  private static final Duration REVOCATION_TIMEOUT = Duration.ofSeconds(10);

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
      description = "Copy only this keyspace of API V2. Default: the whole cluster.")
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

  Site openPrimary() {
    return openPrimary(timeout);
  }

  private Site openPrimary(Duration limit) {
    var tls = new TlsConfig(caPath, certPath, keyPath, List.of());
    return open(new ClusterFlags(from, limit, tls), keyspace);
  }

  Site openLostPrimary() {
    return openPrimary(Collections.min(List.of(timeout, LOST_PRIMARY_TIMEOUT)));
  }

  Site openStandby() {
    var tls = new TlsConfig(toCaPath, toCertPath, toKeyPath, List.of());
    return open(new ClusterFlags(to, timeout, tls), toKeyspace == null ? keyspace : toKeyspace);
  }

  private static Site open(ClusterFlags cluster, @Nullable String name) {
    var http = new JsonHttpClient(cluster.timeout(), cluster.tls());
    var limit = Collections.min(List.of(cluster.timeout(), REVOCATION_TIMEOUT));
    var revocations = new HttpRevocations(cluster.pd(), new JsonHttpClient(limit, cluster.tls()));
    var connection =
        ClusterConnection.connectForCopy(cluster.pd(), cluster.timeout(), cluster.tls());
    return new Site(cluster.pd(), connection, http, revocations, cluster::clientBuilder, name);
  }
}
