package dev.cairn.cluster.ssh;

import dev.cairn.backup.schedule.BackupSchedule;
import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.cert.CertificateDirectory;
import dev.cairn.cluster.control.Encryption;
import dev.cairn.cluster.control.InvalidServerException;
import dev.cairn.cluster.control.TomlText;
import dev.cairn.cluster.control.Topology;
import dev.cairn.cluster.plan.Server;
import dev.cairn.cluster.ssh.TopologyFile.Pd;
import dev.cairn.cluster.ssh.TopologyFile.Settings;
import dev.cairn.cluster.ssh.TopologyFile.Ssh;
import dev.cairn.cluster.ssh.TopologyFile.Store;
import dev.cairn.net.access.AccessControl;
import dev.cairn.rpc.channel.HostPort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.tomlj.Toml;
import org.tomlj.TomlArray;
import org.tomlj.TomlTable;

/// Reads and validates the keys of a topology file. Methods throw [CairnException] (CONFIG_INVALID)
/// with the line.
record TopologyParser(SourceLines lines) {
  static final String LOG_FILE = "log.file.filename";
  static final String DEFAULT_LOG_FILE = "server.log";
  private static final String ZONE_LABEL = "server.labels.zone";
  private static final Settings DEFAULTS =
      new Settings(
          "", "", "", "", "certs", true, true, new Ssh("", 0, "", "", ""), Map.of(), List.of(), "");
  private static final Set<String> TABLES =
      Set.of(
          "pd",
          "store",
          "edge",
          "pd-config",
          "store-config",
          "http",
          "http-config",
          "roles",
          "backup",
          EncryptionTable.NAME);

  /// A server's table, with the shared settings merged in.
  record Declared(Server server, String zone, Map<String, String> settings) {}

  Settings settings() {
    var file = lines.document();
    var settings =
        ConfigBinder.bind(DEFAULTS, new ConfigSource.Document(file.name(), file.root(), TABLES));
    require(
        !settings.release().isEmpty(),
        List.of("release"),
        "'release' must name the archive from 'cairn release'");
    require(
        settings.directory().matches("/[^\\p{Cc}:]+"),
        List.of("directory"),
        "'directory' must be an absolute path on the hosts");
    require(
        settings.listen().matches("[A-Za-z0-9.:%_-]*"),
        List.of("listen"),
        "'listen' must be an address, such as 0.0.0.0");
    for (var name : settings.httpNames()) {
      require(
          isHost(name),
          List.of("http-names"),
          "'http-names' must list host names or IP addresses, without a scheme or a port");
    }
    var port = List.of("ssh", "port");
    require(
        !lines.has(port) || isPort(settings.ssh().port()), port, "a port must be from 1 to 65535");
    settings
        .environment()
        .forEach((name, value) -> {
          var path = List.of("environment", name);
          require(
              name.matches("[A-Za-z_]\\w*"),
              path,
              "'" + name + "' is not the name of an environment variable");
          require(value.indexOf('\0') < 0, path, "an environment variable cannot hold a NUL");
        });
    return settings;
  }

  List<Declared> servers(String authority) {
    var servers = new ArrayList<Declared>();
    for (var kind : Server.Kind.values()) {
      for (var name : table(SourceLines.table(kind)).keySet()) {
        servers.add(server(kind, name, authority));
      }
    }
    return servers;
  }

  private Declared server(Server.Kind kind, String name, String authority) {
    var group = SourceLines.table(kind);
    var keys = keys(kind, table(group, name));
    var secondPort = kind == Server.Kind.PD ? "peer-port" : "status-port";
    var portRange = name + ": a port must be from 1 to 65535";
    require(isPort(keys.port()), List.of(group, name, "port"), portRange);
    require(isPort(keys.statusPort()), List.of(group, name, secondPort), portRange);

    require(
        isHost(keys.host()),
        List.of(group, name, "host"),
        name + ": 'host' must be a host name or an IP address");
    require(
        keys.dataDir().matches("data|/\\P{Cc}+"),
        List.of(group, name, "data-dir"),
        name + ": 'data-dir' must be an absolute path");
    require(
        keys.zone().matches("([A-Za-z0-9]([-\\w./]*[A-Za-z0-9])?)?"),
        List.of(group, name, "zone"),
        name + ": 'zone' must be letters and digits, with any of - _ . / between them");
    var values = new HashMap<>(TomlText.flatten(table(SourceLines.sharedSettings(kind))));
    var own = TomlText.flatten(table(group, name, "config"));
    values.putAll(own);
    values.putIfAbsent(LOG_FILE, '"' + DEFAULT_LOG_FILE + '"');
    if (kind != Server.Kind.PD && !keys.zone().isEmpty()) {
      var label = '"' + keys.zone() + '"';
      require(
          own.getOrDefault(ZONE_LABEL, label).equals(label),
          List.of(group, name, "zone"),
          name + ": 'zone' differs from 'config." + ZONE_LABEL + "'; keep one of them");
      values.put(ZONE_LABEL, label);
    }
    var address = new HostPort(keys.host(), keys.port());
    return new Declared(
        new Server(kind, name, address, keys.statusPort(), keys.dataDir(), authority),
        keys.zone(),
        values);
  }

  private Store keys(Server.Kind kind, TomlTable table) {
    var source = new ConfigSource.Document(lines.document().name(), table, Set.of("config"));
    if (kind == Server.Kind.HTTP) {
      var http = ConfigBinder.bind(new TopologyFile.Http("", 8379, 8380), source);
      return new Store(http.host(), http.port(), http.statusPort(), "data", "");
    }
    if (kind != Server.Kind.PD) {
      return ConfigBinder.bind(new Store("", 20_160, 20_180, "data", ""), source);
    }
    var pd = ConfigBinder.bind(new Pd("", 2379, 2380, "data", ""), source);
    return new Store(pd.host(), pd.port(), pd.peerPort(), pd.dataDir(), pd.zone());
  }

  Topology topology(
      List<Declared> servers,
      @Nullable CertificateDirectory certificates,
      Encryption encryption,
      Settings general) {
    // In the order of the file, so that an error names the second use of a name or an address.
    var settings = new LinkedHashMap<Server, Map<String, String>>();
    servers.forEach(declared -> settings.put(declared.server, declared.settings));
    var roles = roles();
    require(certificates != null || roles.isEmpty(), List.of("roles"), "roles need TLS");
    var backup = backup();
    var zone = general.leaderZone();
    require(
        zone.isEmpty()
            || servers.stream()
                .anyMatch(declared ->
                    declared.server.kind() == Server.Kind.STORE
                        && ('"' + zone + '"').equals(declared.settings.get(ZONE_LABEL))),
        List.of("leader-zone"),
        "'leader-zone' must be the 'zone' of a store");
    try {
      return new Topology(
          settings, roles, backup, certificates, encryption, general.httpNames(), zone);
    } catch (InvalidServerException e) {
      throw located(
          e.setting().isEmpty()
              ? lines.ofServer(e.server(), "host")
              : lines.ofSetting(e.server(), e.setting()),
          e);
    } catch (CairnException e) {
      throw located(lines.of(List.of()), e);
    }
  }

  private TomlTable roles() {
    var roles = table("roles");
    TomlText.flatten(roles)
        .forEach((key, value) -> {
          var path = Stream.concat(Stream.of("roles"), Toml.parseDottedKey(key).stream()).toList();
          require(
              !Set.of("cairn", Topology.ADMIN).contains(path.get(1)),
              path,
              "the roles of 'cairn' and 'admin' cannot be changed");
          try {
            AccessControl.checkRoles("roles", "[roles]\ncairn = 'member'\n" + key + " = " + value);
          } catch (CairnException e) {
            var problem = String.valueOf(e.getMessage()).replaceFirst("^roles:\\d+: ", "");
            throw new CairnException(ErrorCode.CONFIG_INVALID, lines.of(path) + ": " + problem, e);
          }
        });
    return roles;
  }

  private Map<String, String> backup() {
    var keys = new TreeMap<String, String>();
    for (var entry : table("backup").entrySet()) {
      require(
          !(entry.getValue() instanceof TomlTable || entry.getValue() instanceof TomlArray),
          List.of("backup", entry.getKey()),
          "'backup." + entry.getKey() + "' expects a single value");
      keys.put(entry.getKey(), entry.getValue().toString());
    }
    try {
      if (lines.has(List.of("backup"))) {
        var _ = BackupSchedule.parse(keys);
      }
    } catch (CairnException e) {
      // The message starts with the key.
      var key = String.valueOf(e.getMessage()).replaceFirst("(?s) .*", "");
      throw located(lines.of(List.of("backup", key)) + ": [backup]", e);
    }
    return keys;
  }

  private TomlTable table(String... keys) {
    var path = List.of(keys);
    var root = lines.document().root();
    require(
        !root.contains(path) || root.isTable(path),
        path,
        "'" + path.getLast() + "' must be a table; a server has the form [store.NAME]");
    return root.getTableOrEmpty(path);
  }

  private static boolean isHost(String host) {
    return host.matches("[A-Za-z0-9.:-]+") && new HostPort(host, 1).isValidTarget();
  }

  private static boolean isPort(int port) {
    return port > 0 && port <= 65_535;
  }

  private void require(boolean condition, List<String> path, String problem) {
    if (!condition) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, lines.of(path) + ": " + problem);
    }
  }

  static CairnException located(String location, CairnException cause) {
    return new CairnException(
        ErrorCode.CONFIG_INVALID, location + ": " + cause.getMessage(), cause);
  }
}
