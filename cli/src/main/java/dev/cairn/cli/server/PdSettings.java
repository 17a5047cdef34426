package dev.cairn.cli.server;

import dev.cairn.net.tls.TlsConfig;
import dev.cairn.pd.PdConfig;
import dev.cairn.pd.PdPeers;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.health.HealthConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// PD's configuration, structured like its TOML file.
///
/// @param name the member's name
/// @param dataDir the data directory
/// @param clientUrls the URL to listen on for clients and stores
/// @param advertiseClientUrls the client URL to advertise, if different
/// @param peerUrls the URL to listen on for other members
/// @param advertisePeerUrls the peer URL to advertise, if different
/// @param initialCluster the members of a new cluster, `name=http://host:port,...`
/// @param join members of an existing cluster to join, `http://host:port,...`
/// @param tsoSaveInterval how far ahead the timestamp upper bound is persisted
/// @param replication how Regions are replicated
/// @param schedule scheduling limits. Run-time changes to this and to `replication` are persistent
///   and override the file
/// @param healthCheck how PD probes stores and reacts to unhealthy ones
public record PdSettings(
    String name,
    Path dataDir,
    String clientUrls,
    String advertiseClientUrls,
    String peerUrls,
    String advertisePeerUrls,
    String initialCluster,
    String join,
    Duration tsoSaveInterval,
    ReplicationConfig replication,
    ScheduleConfig schedule,
    HealthConfig healthCheck,
    Log log,
    Security security) {

  /// Logging.
  ///
  /// @param level the minimum level: debug, info, warn or error
  public record Log(String level) {}

  /// TLS and log redaction. With certificates, all ports and connections are encrypted and all URLs
  /// start with `https://`; see [TlsConfig].
  ///
  /// @param cacertPath the trusted CA certificates, PEM
  /// @param certPath this PD's certificate, PEM
  /// @param keyPath its private key, PEM
  /// @param certAllowedCn the client certificate common names to accept; empty for all
  /// @param redactInfoLog whether user keys are redacted from the log
  public record Security(
      String cacertPath,
      String certPath,
      String keyPath,
      List<String> certAllowedCn,
      boolean redactInfoLog) {
    public Security {
      certAllowedCn = List.copyOf(certAllowedCn);
    }
  }

  /// A PD on 127.0.0.1:2379 with its data in `pd`.
  public static PdSettings defaults() {
    var config = PdConfig.of(Path.of("pd"), "http://127.0.0.1:2379");
    return new PdSettings(
        config.name(),
        config.dataDir(),
        config.clientUrl(),
        config.advertiseClientUrl(),
        /* peerUrls= */ "",
        /* advertisePeerUrls= */ "",
        /* initialCluster= */ "",
        /* join= */ "",
        config.tsoWindow(),
        config.replication(),
        config.schedule(),
        config.health(),
        new Log(/* level= */ "info"),
        new Security(
            /* cacertPath= */ "",
            /* certPath= */ "",
            /* keyPath= */ "",
            /* certAllowedCn= */ List.of(),
            /* redactInfoLog= */ false));
  }

  /// Converts to the server's configuration.
  public PdConfig toConfig() {
    return new PdConfig(
        name,
        dataDir,
        clientUrls,
        advertiseClientUrls,
        new PdPeers(peerUrls, advertisePeerUrls, initialCluster, join),
        schedule,
        replication,
        healthCheck,
        tsoSaveInterval,
        new TlsConfig(
            security.cacertPath, security.certPath, security.keyPath, security.certAllowedCn));
  }
}
