package dev.cairn.net.access;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Periodic;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.tls.Tls;
import dev.cairn.rpc.tls.TlsConfig;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The roles and the audit log of one server.
///
/// The roles file is reloaded every ten seconds. An invalid file is logged, and the previous roles
/// stay in use. Thread-safe; only [#open] and [#close] block.
public final class AccessControl implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(AccessControl.class);
  private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(10);
  private static final Duration AUDIT_PERIOD = Duration.ofMinutes(1);

  /// How every denial begins. Responses have no field for its kind.
  public static final String DENIED = "permission denied for ";

  /// The name for which a starting HTTP server reads, to see that it is denied. That denial is
  /// audited, but is no failure.
  public static final String PROXY_CHECK_NAME = "start-up check of cairn http";

  /// The key under which a TLS session caches its caller's name.
  private static final String SESSION_NAME = AccessControl.class.getName();

  private final String rolesPath;
  private final Tls tls;
  private final Disk disk;
  private final Loop loop;
  private final AuditLog audit;
  private volatile Map<String, Role> roles;
  private volatile Consumer<String> denialListener = _ -> {};
  private String reloadFailure = "";

  private AccessControl(
      String rolesPath, @Nullable AuditFile file, Tls tls, Env env, Consumer<Throwable> onFatal) {
    this.rolesPath = rolesPath;
    this.tls = tls;
    this.disk = env.disk();
    this.roles = readRoles(rolesPath, tls, disk);
    this.loop = env.loops().open("access", onFatal);
    this.audit = new AuditLog(loop, env.clock(), file);
  }

  /// Validates the settings and the roles file as a start does, without writing anything. Throws
  /// [CairnException] (CONFIG_INVALID).
  public static void check(TlsConfig tls, String rolesPath, String auditLogPath, Disk disk) {
    checkSettings(!tls.caPath().isEmpty(), rolesPath, auditLogPath);
    if (!rolesPath.isEmpty()) {
      try (var loaded = Tls.once(tls)) {
        var _ = readRoles(rolesPath, loaded, disk);
      }
    }
  }

  /// Validates the text of a roles file. Throws [CairnException] (CONFIG_INVALID).
  public static void checkRoles(String name, String text) {
    var _ = RolesFile.parse(name, text);
  }

  /// Loads the roles, or returns null if `rolesPath` is empty. Throws [CairnException]
  /// (CONFIG_INVALID).
  ///
  /// @param auditLogPath if empty, audit events go to the server's log
  public static @Nullable AccessControl open(
      Tls tls, String rolesPath, String auditLogPath, Env env, Consumer<Throwable> onFatal) {
    checkSettings(tls.isMutual(), rolesPath, auditLogPath);
    if (rolesPath.isEmpty()) {
      return null;
    }
    var file = auditLogPath.isEmpty() ? null : createAuditFile(env.disk(), auditLogPath);
    var access = new AccessControl(rolesPath, file, tls, env, onFatal);
    Periodic.runLater(access.loop, RELOAD_INTERVAL, access::reload);
    Periodic.runLater(access.loop, AUDIT_PERIOD, access.audit::endPeriod);
    return access;
  }

  private static void checkSettings(boolean isMutual, String rolesPath, String auditLogPath) {
    if (!rolesPath.isEmpty() && !isMutual) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "security.roles-path requires mutual TLS: set the paths of a CA certificate, a certificate and a key");
    }
    if (rolesPath.isEmpty() && !auditLogPath.isEmpty()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "security.audit-log-path requires security.roles-path; without roles nothing is audited");
    }
  }

  private static Map<String, Role> readRoles(String path, Tls tls, Disk disk) {
    var roles = RolesFile.read(disk, path);
    var self = CertificateNames.commonName(tls.credentials().chain().getFirst());
    if (!Role.MEMBER.equals(roles.get(self))) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "%s: '%s', the common name of this server's certificate, must have the role \"member\""
              .formatted(path, self));
    }
    return roles;
  }

  private static AuditFile createAuditFile(Disk disk, String path) {
    var file = new AuditFile(disk, Path.of(path), AuditFile.ROTATE_AT_BYTES);
    try {
      file.append("");
      file.makePrivate();
      return file;
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "cannot write " + path + ", set by security.audit-log-path: " + e,
          e);
    }
  }

  /// Runs on the loop.
  void reload() {
    try {
      var loaded = readRoles(rolesPath, tls, disk);
      if (!loaded.equals(roles)) {
        var previous = roles;
        roles = loaded;
        closeDemotedClients(previous, loaded);
        log.atInfo().addKeyValue("file", rolesPath).log("reloaded the roles");
      }
      reloadFailure = "";
    } catch (CairnException e) {
      var reason = String.valueOf(e.getMessage());
      if (!reason.equals(reloadFailure)) {
        log.atWarn()
            .addKeyValue("reason", reason)
            .log("cannot reload the roles; the previous ones stay in use until the file is fixed");
      }
      reloadFailure = reason;
    }
  }

  /// A stream is authorized only when it opens, unless it carries requests for data.
  private void closeDemotedClients(Map<String, Role> before, Map<String, Role> after) {
    tls.connections()
        .closeClients(
            certificate -> {
              var name = CertificateNames.commonName(certificate);
              return !after
                  .getOrDefault(name, Role.NONE)
                  .permitsRoutesOf(before.getOrDefault(name, Role.NONE));
            },
            "its role was reduced; the peer can reconnect");
  }

  /// Identifies the other side of a connection. A name outside `cert-allowed-cn` counts as none.
  public Caller identify(@Nullable SSLSession session, @Nullable SocketAddress address) {
    if (session != null && session.getValue(SESSION_NAME) instanceof String cached) {
      return new Caller(cached, address);
    }
    var certificate = CertificateNames.peerCertificate(session);
    if (session == null || certificate == null || !tls.isAllowed(certificate)) {
      return new Caller("", address);
    }
    var name = CertificateNames.commonName(certificate);
    session.putValue(SESSION_NAME, name);
    return new Caller(name, address);
  }

  /// The caller's current role.
  public Role role(Caller caller) {
    var current = roles;
    var role = current.getOrDefault(caller.name(), Role.NONE);
    var proxy = caller.proxy();
    if (proxy == null) {
      return role;
    }
    return current.getOrDefault(proxy, Role.NONE).permits(Permission.PROXY)
            && tls.isAllowedName(caller.name())
        ? role.dataRights()
        : Role.NONE;
  }

  /// Adds a listener that gets the route of each denial. It must not block.
  public synchronized void onDenial(Consumer<String> listener) {
    denialListener = denialListener.andThen(listener);
  }

  /// Audits a denial and returns the message for the caller.
  public String deny(Caller caller, String route, Permission required) {
    audit.denial(caller, route);
    if (caller.proxy() == null || !caller.name().equals(PROXY_CHECK_NAME)) {
      denialListener.accept(route);
    }
    return denial(caller, route, required);
  }

  /// The message of a denial.
  public static String denial(Caller caller, String route, Permission required) {
    var who =
        caller.name().isEmpty() ? "a caller without a certificate name" : "'" + caller.name() + "'";
    return DENIED + who + ": " + route + " requires " + required.requirement();
  }

  /// Audits an admin action.
  public void audit(Caller caller, String route, String result) {
    audit.action(caller, route, result);
  }

  /// Writes the queued audit events.
  @Override
  public void close() {
    loop.execute(audit::endPeriod);
    loop.close();
  }
}
