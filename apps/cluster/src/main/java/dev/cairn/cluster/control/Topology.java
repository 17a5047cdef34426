package dev.cairn.cluster.control;

import static dev.cairn.base.error.InvalidInput.requireValid;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import dev.cairn.cluster.cert.CertificateDirectory;
import dev.cairn.cluster.plan.Server;
import dev.cairn.net.access.AccessControl;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.tls.TlsConfig;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.tomlj.TomlTable;

/// The wanted cluster, and the files that its servers get. Paths are relative to a server's working
/// directory.
///
/// @param settings of each server, from [TomlText#flatten]
/// @param roles besides those of the servers and the administrator
/// @param backup the keys of the backup schedule; empty for none
/// @param certificates null without TLS
/// @param httpNames further host names and addresses for the certificates of HTTP servers
/// @param leaderZone the zone that is preferred for leaders; empty for none
public record Topology(
    Map<Server, Map<String, String>> settings,
    TomlTable roles,
    Map<String, String> backup,
    @Nullable CertificateDirectory certificates,
    Encryption encryption,
    List<String> httpNames,
    String leaderZone) {
  /// The name of the administrator's certificate.
  public static final String ADMIN = "admin";

  /// PD puts replicas on a store with this label only if a rule names the label.
  static final String EDGE_LABEL = "exclusive";

  static final String EDGE_VALUE = "edge";
  private static final String MEMBER = "cairn";
  private static final String PROXY = "cairn-http";
  private static final Pattern RESERVED =
      Pattern.compile(
          "name|join|initial-cluster|force-new-cluster|(advertise-)?(client|peer)-urls|(storage.)?data-dir"
              + "|pd.endpoints|replication.leader-zone|(server.)?(advertise-)?(status-)?addr|server.labels.exclusive|security.(ca|cacert|cert|key|roles)-path");

  public Topology {
    var used = new HashSet<String>();
    settings.forEach((server, values) -> {
      require(
          server,
          "",
          server.name().matches("[a-z0-9][a-z0-9-]{0,62}"),
          "the name '"
              + server.name()
              + "' must have 1 to 63 lowercase letters, digits and hyphens");
      require(
          server,
          "",
          !server.isHttp() || certificates != null,
          server.name() + ": an HTTP server needs TLS, to authenticate its callers");
      require(
          server,
          "",
          !server.isHttp() || !roles.contains(PROXY),
          "the name '" + PROXY + "' is that of the HTTP servers, and cannot have another role");
      for (var unique :
          List.of(server.name(), server.address().toString(), server.secondAddress().toString())) {
        require(server, "", used.add(unique), unique + " is used twice");
      }
      values
          .keySet()
          .forEach(key ->
              require(
                  server,
                  key,
                  !RESERVED.matcher(key).matches(),
                  server.name() + ": '" + key + "' follows from the topology and cannot be set"));
      values.forEach((key, value) ->
          require(
              server,
              key,
              !encryption.conflictsWith(key, value),
              server.name()
                  + ": '"
                  + key
                  + "' cannot be set; use the cluster's 'encryption' instead"));
    });
    long members = count(settings.keySet(), Server.Kind.PD);
    requireValid(members == 1 || members >= 3, "a cluster needs one PD member, or at least three");
    requireValid(
        count(settings.keySet(), Server.Kind.STORE) >= 3,
        "a cluster needs at least three stores, besides edge nodes");
    requireValid(certificates != null || roles.isEmpty(), "roles need TLS");
    requireValid(
        !roles.contains(MEMBER) && !roles.contains(ADMIN),
        "the roles of 'cairn' and 'admin' cannot be changed");
  }

  public Topology withEncryption(Encryption other) {
    return new Topology(settings, roles, backup, certificates, other, httpNames, leaderZone);
  }

  public Topology withBackup(Map<String, String> other) {
    return new Topology(settings, roles, other, certificates, encryption, httpNames, leaderZone);
  }

  /// An HTTP server gets no master key.
  public Encryption encryptionOf(Server server) {
    return server.isHttp() ? Encryption.NONE : encryption;
  }

  public boolean hasHttpServers() {
    return count(settings.keySet(), Server.Kind.HTTP) > 0;
  }

  public Topology withoutHttpServers() {
    var others = new HashMap<>(settings);
    others.keySet().removeIf(Server::isHttp);
    return new Topology(others, roles, backup, certificates, encryption, httpNames, leaderZone);
  }

  public List<Server> servers() {
    return settings.keySet().stream().sorted(Comparator.comparing(Server::name)).toList();
  }

  public List<String> pdAddresses() {
    return servers().stream()
        .filter(Server::isPd)
        .map(server -> server.address().toString())
        .toList();
  }

  /// Issues the certificates that are missing or expire soon, and checks the roles.
  public void prepareCredentials() {
    if (certificates == null) {
      return;
    }
    certificates.ensure(ADMIN, ADMIN, List.of());
    servers()
        .forEach(server ->
            certificates.ensure(
                certificateName(server), server.isHttp() ? PROXY : MEMBER, hostNames(server)));
    AccessControl.checkRoles("roles", rolesFile());
  }

  /// Whether [#prepareCredentials] would change the server's certificates.
  public boolean needsCredentials(Server server) {
    return certificates != null
        && !certificates.isCurrent(certificateName(server), hostNames(server));
  }

  private List<String> hostNames(Server server) {
    return Stream.concat(
            Stream.of(server.address().host()),
            server.isHttp() ? httpNames.stream() : Stream.empty())
        .distinct()
        .toList();
  }

  /// The administrator's TLS settings. There are none before that certificate exists, as in a first
  /// dry run.
  public TlsConfig adminTls() {
    return certificates == null || !certificates.has(ADMIN)
        ? TlsConfig.NONE
        : certificates.config(ADMIN);
  }

  /// The files for the server's directory `tls`, by name. It reloads them while it runs.
  public SortedMap<String, String> credentials(Server server) {
    return certificates == null
        ? new TreeMap<>()
        : new TreeMap<>(
            Map.of(
                "ca.pem",
                certificates.read("ca.pem"),
                "server.pem",
                certificates.read(certificateName(server) + ".pem"),
                "server.key",
                certificates.read(certificateName(server) + ".key"),
                "roles.toml",
                rolesFile()));
  }

  /// The server's configuration file. PD's addresses are a flag instead, as they may change without
  /// a restart.
  public String config(Server server, String listenHost) {
    var managed = new HashMap<String, String>();
    var listen = new HostPort(listenHost, server.address().port());
    var second = new HostPort(listenHost, server.secondPort());
    if (server.isPd()) {
      managed.put("name", server.name());
      managed.put("data-dir", server.dataDir());
      managed.put("client-urls", url(listen));
      managed.put("peer-urls", url(second));
      managed.put("advertise-client-urls", url(server.address()));
      managed.put("advertise-peer-urls", url(server.secondAddress()));
    } else if (server.isHttp()) {
      managed.put("addr", listen.toString());
      managed.put("status-addr", second.toString());
    } else {
      managed.put("storage.data-dir", server.dataDir());
      managed.put("server.addr", listen.toString());
      managed.put("server.status-addr", second.toString());
      managed.put("server.advertise-addr", server.address().toString());
      managed.put("server.advertise-status-addr", server.secondAddress().toString());
    }
    if (server.kind() == Server.Kind.EDGE) {
      managed.put("server.labels." + EDGE_LABEL, EDGE_VALUE);
    }
    if (certificates != null) {
      managed.put(server.isPd() ? "security.cacert-path" : "security.ca-path", "tls/ca.pem");
      managed.put("security.cert-path", "tls/server.pem");
      managed.put("security.key-path", "tls/server.key");
      if (!server.isHttp()) {
        managed.put("security.roles-path", "tls/roles.toml");
      }
    }
    var values = new HashMap<>(settings.getOrDefault(server, Map.of()));
    values.putAll(encryptionOf(server).settings());
    managed.forEach((key, text) -> values.put(key, TomlText.value(text)));
    if (server.isStore() && count(settings.keySet(), Server.Kind.EDGE) > 0) {
      // A hibernated leader cannot advance the safe ts of a learner.
      values.putIfAbsent("raftstore.hibernate-regions", "false");
    }
    return TomlText.lines(values);
  }

  /// A short hash, by which a platform notices changes.
  public static String digest(String text) {
    return Hashing.sha256().hashString(text, UTF_8).toString().substring(0, 16);
  }

  String url(HostPort address) {
    return (certificates == null ? "http://" : "https://") + address;
  }

  private String rolesFile() {
    var values = new HashMap<>(Map.of(MEMBER, "\"member\"", ADMIN, "\"admin\""));

    if (hasHttpServers()) {
      values.put(PROXY, "\"proxy\"");
    }
    roles
        .entrySet()
        .forEach(
            role -> values.put(TomlText.value(role.getKey()), TomlText.value(role.getValue())));
    return "[roles]\n" + TomlText.lines(values);
  }

  /// The name of the server's certificate in the [CertificateDirectory].
  public static String certificateName(Server server) {
    return (server.isHttp() ? "http-server-" : "server-") + server.name();
  }

  private static long count(Set<Server> servers, Server.Kind kind) {
    return servers.stream().filter(server -> server.kind() == kind).count();
  }

  private static void require(Server server, String setting, boolean condition, String problem) {
    if (!condition) {
      throw new InvalidServerException(server, setting, problem);
    }
  }
}
