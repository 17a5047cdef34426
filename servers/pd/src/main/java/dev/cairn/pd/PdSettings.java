package dev.cairn.pd;

import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.Default;
import dev.cairn.base.config.LogFileConfig;
import dev.cairn.base.config.LogLevels;
import dev.cairn.pd.config.PdConfigExtension;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.health.HealthConfig;
import dev.cairn.rpc.tls.TlsConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// PD's configuration, structured like its TOML file.
///
/// @param name Name of this member, unique in the cluster.
/// @param dataDir Directory for this member's data, created if missing.
/// @param clientUrls The one URL on which to serve clients and stores. Like every PD URL, it is
///   `http://host:port`, or `https://host:port` with TLS.
/// @param advertiseClientUrls Client URL that is given to clients and stores. Empty means
///   `client-urls`; required if that is a wildcard address.
/// @param peerUrls The one URL on which to serve other PD members. Required unless this is the only
///   member.
/// @param advertisePeerUrls Peer URL that is given to other members. Empty means `peer-urls`;
///   required if that is a wildcard address.
/// @param initialCluster Names and peer URLs of all members of a new cluster, as `name=URL,...`.
///   Empty means only this member. Once the data directory is initialized, it only says where to
///   look for members that have moved.
/// @param join Client URLs of a running cluster to join, separated by commas. Cannot be combined
///   with `initial-cluster`.
/// @param forceNewCluster Whether to continue the cluster with only this member, after a majority
///   of the members is lost for good. Applied once, and refused while another member is running.
/// @param tsoSaveInterval How far ahead of the clock the upper bound of timestamps is persisted. At
///   least 1ms.
/// @param replication How Regions are replicated where no placement rule overrides it.
/// @param schedule Scheduling limits and thresholds. A schedule limit is the maximum number of
///   concurrent operators of one kind; 0 disables that kind.
/// @param healthCheck How PD probes stores and reacts to unhealthy ones.
/// @param extension Further keys; declare new ones there. Not a public API.
public record PdSettings(
    @Default("pd") String name,
    @Default("pd") Path dataDir,
    @Default("http://127.0.0.1:2379") String clientUrls,
    @Default("") String advertiseClientUrls,
    @Default("") String peerUrls,
    @Default("") String advertisePeerUrls,
    @Default("") String initialCluster,
    @Default("") String join,
    @Default("false") boolean forceNewCluster,
    @Default("3s") Duration tsoSaveInterval,
    ReplicationConfig replication,
    ScheduleConfig schedule,
    HealthConfig healthCheck,
    Log log,
    Security security,
    PdConfigExtension extension) {

  /// Uses the defaults for the keys of the extension.
  public PdSettings(
      String name,
      Path dataDir,
      String clientUrls,
      String advertiseClientUrls,
      String peerUrls,
      String advertisePeerUrls,
      String initialCluster,
      String join,
      boolean forceNewCluster,
      Duration tsoSaveInterval,
      ReplicationConfig replication,
      ScheduleConfig schedule,
      HealthConfig healthCheck,
      Log log,
      Security security) {
    this(
        name,
        dataDir,
        clientUrls,
        advertiseClientUrls,
        peerUrls,
        advertisePeerUrls,
        initialCluster,
        join,
        forceNewCluster,
        tsoSaveInterval,
        replication,
        schedule,
        healthCheck,
        log,
        security,
        ConfigRecords.defaults(PdConfigExtension.class));
  }

  /// Without `force-new-cluster`.
  public PdSettings(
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
    this(
        name,
        dataDir,
        clientUrls,
        advertiseClientUrls,
        peerUrls,
        advertisePeerUrls,
        initialCluster,
        join,
        false,
        tsoSaveInterval,
        replication,
        schedule,
        healthCheck,
        log,
        security);
  }

  /// Logging.
  ///
  /// @param level Lowest level that is logged: `debug`, `info`, `warn` or `error`. `cairn ctl log`
  ///   changes it until the process ends.
  /// @param file The log file and its rotation.
  public record Log(@Default("info") String level, LogFileConfig file) {
    public Log {
      level = LogLevels.normalize(level);
    }

    /// Logs to standard error.
    public Log(String level) {
      this(level, LogFileConfig.DEFAULT);
    }
  }

  /// TLS and log redaction. With certificates, all ports and connections are encrypted and all URLs
  /// start with `https://`; see [TlsConfig].
  ///
  /// @param cacertPath PEM file with the trusted CA certificates. If set, clients must present a
  ///   certificate signed by one of them.
  /// @param certPath PEM file with this member's certificate. Setting it enables TLS on all ports
  ///   and connections.
  /// @param keyPath PEM file with the certificate's private key, in PKCS #8.
  /// @param certAllowedCn Common names of the client certificates that are accepted. Empty accepts
  ///   any trusted certificate. Requires `cacert-path`.
  /// @param redactInfoLog Whether to hide user keys in the log and in the dashboard. On by default
  ///   with encryption at rest.
  /// @param rolesPath File that assigns roles to certificate names. Empty lets every accepted
  ///   client do everything.
  /// @param auditLogPath File to which administrative actions are appended. Empty means no such
  ///   file.
  public record Security(
      @Default("") String cacertPath,
      @Default("") String certPath,
      @Default("") String keyPath,
      @Default("") List<String> certAllowedCn,
      @Default("false") boolean redactInfoLog,
      @Default("") String rolesPath,
      @Default("") String auditLogPath) {
    public Security {
      certAllowedCn = List.copyOf(certAllowedCn);
    }

    /// Without roles and without an audit log.
    public Security(
        String cacertPath,
        String certPath,
        String keyPath,
        List<String> certAllowedCn,
        boolean redactInfoLog) {
      this(cacertPath, certPath, keyPath, certAllowedCn, redactInfoLog, "", "");
    }
  }

  /// A PD on 127.0.0.1:2379 with its data in `pd`.
  public static PdSettings defaults() {
    return ConfigRecords.defaults(PdSettings.class);
  }

  /// Converts to the server's configuration.
  public PdConfig toConfig() {
    return new PdConfig(
        name,
        dataDir,
        clientUrls,
        advertiseClientUrls,
        new PdPeers(peerUrls, advertisePeerUrls, initialCluster, join, forceNewCluster),
        schedule,
        replication,
        healthCheck,
        tsoSaveInterval,
        new TlsConfig(
            security.cacertPath, security.certPath, security.keyPath, security.certAllowedCn),
        security.rolesPath,
        security.auditLogPath,
        security.redactInfoLog,
        extension);
  }
}
