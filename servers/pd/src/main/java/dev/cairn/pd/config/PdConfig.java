package dev.cairn.pd.config;

import static com.google.common.base.Preconditions.checkArgument;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.config.Default;
import dev.cairn.base.config.LogFileConfig;
import dev.cairn.base.config.LogLevels;
import dev.cairn.engine.encryption.EncryptionSettings;
import dev.cairn.rpc.tls.TlsConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// PD's configuration: this record is the top level of its TOML file, and each table is a record.
/// Every key of `[schedule]` and `[replication]` can also be changed online. A constructor checks
/// its own table; `PdConfigCheck` checks the keys that must agree once all sources are bound.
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
public record PdConfig(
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
    Security security) {

  public PdConfig {
    checkArgument(!name.isBlank(), "name must not be empty");
    checkArgument(tsoSaveInterval.toMillis() >= 1, "tso-save-interval must be at least 1 ms");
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
  /// @param encryption Encryption at rest.
  /// @param allowPlaintext Whether to listen without TLS on an address other than loopback. Anyone
  ///   who can reach it can then read, change and destroy all data.
  public record Security(
      @Default("") String cacertPath,
      @Default("") String certPath,
      @Default("") String keyPath,
      @Default("") List<String> certAllowedCn,
      @Default("false") boolean redactInfoLog,
      @Default("") String rolesPath,
      @Default("") String auditLogPath,
      EncryptionSettings encryption,
      @Default("false") boolean allowPlaintext) {
    public Security {
      certAllowedCn = List.copyOf(certAllowedCn);
    }

    /// Throws CONFIG_INVALID if the files that are named do not go together.
    public TlsConfig tls() {
      return new TlsConfig(cacertPath, certPath, keyPath, certAllowedCn);
    }
  }

  /// A PD on 127.0.0.1:2379 with its data in `pd`.
  public static PdConfig defaults() {
    return ConfigRecords.defaults(PdConfig.class);
  }

  /// The defaults, with this data directory and client URL.
  public static PdConfig of(Path dataDir, String clientUrl) {
    return ConfigRecords.copy(defaults(), Map.of("dataDir", dataDir, "clientUrls", clientUrl));
  }

  /// A copy with one dotted key set as by `--set`. Throws CONFIG_INVALID.
  public PdConfig with(String key, String value) {
    var flag = new ConfigSource.Flag(key, key, value);
    return ConfigBinder.bind(this, ConfigSource.flags(List.of(flag)));
  }
}
