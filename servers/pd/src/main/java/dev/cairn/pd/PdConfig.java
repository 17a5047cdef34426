package dev.cairn.pd;

import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.config.PdConfigExtension;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.health.HealthConfig;
import dev.cairn.rpc.tls.TlsConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/// The configuration of a PD member. [#of] supplies the defaults.
///
/// @param name the member name; flag `--name`
/// @param dataDir the data directory, created if missing; flag `--data-dir`
/// @param clientUrl the listen URL for clients, `http://host:port`; port 0 picks a free port; flag
///   `--client-urls`
/// @param advertiseClientUrl the URL advertised to clients; empty means the listen URL; flag
///   `--advertise-client-urls`
/// @param peers how the members find each other
/// @param schedule scheduling settings; changes made at runtime take precedence
/// @param replication replication settings; changes made at runtime take precedence
/// @param health settings for store health checks
/// @param tsoWindow how far ahead the TSO upper bound is persisted
/// @param tls TLS settings; with TLS, all URLs must begin with `https://`
/// @param rolesPath the file that assigns roles to certificate names; empty means no roles
/// @param auditLogPath the file to which administrative actions are appended; may be empty
/// @param redactKeys whether the dashboard hides user keys; `security.redact-info-log`
/// @param extension further keys; not a public API
public record PdConfig(
    String name,
    Path dataDir,
    String clientUrl,
    String advertiseClientUrl,
    PdPeers peers,
    ScheduleConfig schedule,
    ReplicationConfig replication,
    HealthConfig health,
    Duration tsoWindow,
    TlsConfig tls,
    String rolesPath,
    String auditLogPath,
    boolean redactKeys,
    PdConfigExtension extension) {

  public PdConfig {
    require(!name.isBlank(), "--name must not be empty");
    tls.forServer();
    requireScheme("--client-urls", clientUrl, tls);
    requireScheme("--advertise-client-urls", advertiseClientUrl, tls);
    requireScheme("--peer-urls", peers.url(), tls);
    requireScheme("--advertise-peer-urls", peers.advertiseUrl(), tls);
    long mergedBytes = schedule.maxMergeRegionSize().bytes();
    require(
        mergedBytes == 0 || mergedBytes >= 1024,
        "max-merge-region-size is "
            + mergedBytes
            + " bytes, too small to merge any Region: give the size with a unit, such as"
            + " \"54MiB\"");
    require(tsoWindow.toMillis() >= 1, "tso-save-interval must be at least 1 ms");
  }

  /// Uses the defaults for the keys of the extension.
  public PdConfig(
      String name,
      Path dataDir,
      String clientUrl,
      String advertiseClientUrl,
      PdPeers peers,
      ScheduleConfig schedule,
      ReplicationConfig replication,
      HealthConfig health,
      Duration tsoWindow,
      TlsConfig tls,
      String rolesPath,
      String auditLogPath,
      boolean redactKeys) {
    this(
        name,
        dataDir,
        clientUrl,
        advertiseClientUrl,
        peers,
        schedule,
        replication,
        health,
        tsoWindow,
        tls,
        rolesPath,
        auditLogPath,
        redactKeys,
        ConfigRecords.defaults(PdConfigExtension.class));
  }

  /// Without key redaction.
  public PdConfig(
      String name,
      Path dataDir,
      String clientUrl,
      String advertiseClientUrl,
      PdPeers peers,
      ScheduleConfig schedule,
      ReplicationConfig replication,
      HealthConfig health,
      Duration tsoWindow,
      TlsConfig tls,
      String rolesPath,
      String auditLogPath) {
    this(
        name,
        dataDir,
        clientUrl,
        advertiseClientUrl,
        peers,
        schedule,
        replication,
        health,
        tsoWindow,
        tls,
        rolesPath,
        auditLogPath,
        /* redactKeys= */ false);
  }

  /// Without roles and without an audit log.
  public PdConfig(
      String name,
      Path dataDir,
      String clientUrl,
      String advertiseClientUrl,
      PdPeers peers,
      ScheduleConfig schedule,
      ReplicationConfig replication,
      HealthConfig health,
      Duration tsoWindow,
      TlsConfig tls) {
    this(
        name,
        dataDir,
        clientUrl,
        advertiseClientUrl,
        peers,
        schedule,
        replication,
        health,
        tsoWindow,
        tls,
        "",
        "");
  }

  /// The defaults: 3 replicas, a store is down after 30 minutes, a TSO window of 3 seconds.
  public static PdConfig of(Path dataDir, String clientUrl) {
    return ConfigRecords.copy(
        PdSettings.defaults().toConfig(), Map.of("dataDir", dataDir, "clientUrl", clientUrl));
  }

  /// Returns a copy with the given member name.
  public PdConfig withName(String other) {
    return ConfigRecords.copy(this, Map.of("name", other));
  }

  /// Returns a copy with the given advertised client URL.
  public PdConfig withAdvertiseClientUrl(String other) {
    return ConfigRecords.copy(this, Map.of("advertiseClientUrl", other));
  }

  /// Returns a copy with the given number of replicas.
  public PdConfig withMaxReplicas(int other) {
    return ConfigRecords.copy(this, Map.of("replication", replication.withMaxReplicas(other)));
  }

  /// Returns a copy with the given peer settings.
  public PdConfig withPeers(PdPeers others) {
    return ConfigRecords.copy(this, Map.of("peers", others));
  }

  /// Returns a copy with the given TLS settings.
  public PdConfig withTls(TlsConfig other) {
    return ConfigRecords.copy(this, Map.of("tls", other));
  }

  /// Returns a copy with the given roles file.
  public PdConfig withRolesPath(String other) {
    return ConfigRecords.copy(this, Map.of("rolesPath", other));
  }

  /// Returns a copy with the given audit log file.
  public PdConfig withAuditLogPath(String other) {
    return ConfigRecords.copy(this, Map.of("auditLogPath", other));
  }

  /// Returns a copy that hides or shows user keys in the dashboard.
  public PdConfig withRedactKeys(boolean other) {
    return ConfigRecords.copy(this, Map.of("redactKeys", other));
  }

  private static void requireScheme(String flag, String url, TlsConfig tls) {
    var scheme = tls.isOn() ? "https://" : "http://";
    require(
        url.isEmpty() || url.startsWith(scheme),
        "%s '%s' must be one address of the form %shost:port; use https if and only if TLS certificates are configured"
            .formatted(flag, url, scheme));
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, message);
    }
  }
}
