package dev.cairn.cluster.ssh;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.cert.CertificateDirectory;
import dev.cairn.cluster.control.TomlText;
import dev.cairn.cluster.control.Topology;
import dev.cairn.cluster.plan.Server;
import dev.cairn.net.channel.HostPort;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.tomlj.TomlTable;

/// A topology file, which docs/operate/cluster.md describes.
///
/// @param base the directory to which its local paths are relative
public record TopologyFile(Topology topology, Settings settings, Path base) {
  private static final Settings DEFAULTS =
      new Settings(
          "",
          "",
          "",
          "certs",
          true,
          new Ssh(System.getProperty("user.name", ""), 22, "", "~/.ssh/known_hosts"),
          Map.of());

  /// The keys outside the tables of servers.
  public record Settings(
      String release,
      String directory,
      String listen,
      String certificates,
      boolean tls,
      Ssh ssh,
      Map<String, String> environment) {}

  /// `[ssh]`.
  public record Ssh(String user, int port, String key, String knownHosts) {}

  /// `[pd.NAME]`.
  public record Pd(String host, int port, int peerPort, String dataDir) {}

  /// `[store.NAME]` and `[edge.NAME]`.
  public record Store(String host, int port, int statusPort, String dataDir) {}

  /// Throws [CairnException] (CONFIG_INVALID).
  ///
  /// @param mayCreateCa whether to create the CA if there is none
  public static TopologyFile of(ConfigSource.Document file, Path base, boolean mayCreateCa) {
    var settings =
        ConfigBinder.bind(
            DEFAULTS,
            new ConfigSource.Document(
                file.name(),
                file.root(),
                Set.of("pd", "store", "edge", "pd-config", "store-config", "roles")));
    require(
        file, !settings.release.isEmpty(), "'release' must name the archive from 'cairn release'");
    require(
        file,
        settings.directory.matches("/[^\\p{Cc}:]+"),
        "'directory' must be an absolute path on the hosts");
    settings
        .environment
        .keySet()
        .forEach(name ->
            require(
                file,
                name.matches("[A-Za-z_]\\w*"),
                "'" + name + "' is not the name of an environment variable"));
    var certificates =
        settings.tls ? new CertificateDirectory(resolve(base, settings.certificates)) : null;
    if (certificates != null && mayCreateCa && !certificates.has(CertificateDirectory.CA)) {
      certificates.createAuthority(CertificateDirectory.CA_VALIDITY);
    }
    var servers = new HashMap<Server, Map<String, String>>();
    for (var kind : Server.Kind.values()) {
      var group = table(file, file.root(), kind.name().toLowerCase(Locale.ROOT));
      for (var name : group.keySet()) {
        var own = table(file, group, name);
        var values =
            new HashMap<>(
                TomlText.flatten(
                    table(
                        file, file.root(), kind == Server.Kind.PD ? "pd-config" : "store-config")));
        values.putAll(TomlText.flatten(table(file, own, "config")));
        values.putIfAbsent("log.file.filename", "\"server.log\"");
        servers.put(
            server(
                new ConfigSource.Document(file.name(), own, Set.of("config")),
                kind,
                name,
                certificates == null ? "" : certificates.fingerprint()),
            values);
      }
    }
    return new TopologyFile(
        new Topology(servers, table(file, file.root(), "roles"), Map.of(), certificates),
        settings,
        base);
  }

  Path resolve(String path) {
    return resolve(base, path);
  }

  private static Path resolve(Path base, String path) {
    return base.resolve(
        path.startsWith("~/") ? System.getProperty("user.home") + path.substring(1) : path);
  }

  private static Server server(
      ConfigSource.Document table, Server.Kind kind, String name, String authority) {
    Store keys;
    if (kind == Server.Kind.PD) {
      var pd = ConfigBinder.bind(new Pd("", 2379, 2380, "data"), table);
      keys = new Store(pd.host, pd.port, pd.peerPort, pd.dataDir);
    } else {
      keys = ConfigBinder.bind(new Store("", 20_160, 20_180, "data"), table);
    }
    require(
        table,
        IntStream.of(keys.port, keys.statusPort).allMatch(port -> port > 0 && port <= 65_535),
        name + ": a port must be from 1 to 65535");
    require(
        table,
        keys.host.matches("[A-Za-z0-9.:-]+") && new HostPort(keys.host, keys.port).isValidTarget(),
        name + ": 'host' must be a host name or an IP address");
    require(
        table,
        keys.dataDir.matches("data|/\\P{Cc}+"),
        name + ": 'data-dir' must be an absolute path");
    return new Server(
        kind, name, new HostPort(keys.host, keys.port), keys.statusPort, keys.dataDir, authority);
  }

  private static TomlTable table(ConfigSource.Document file, TomlTable parent, String key) {
    var path = List.of(key);
    require(
        file,
        !parent.contains(path) || parent.isTable(path),
        "'" + key + "' must be a table; a server has the form [store.NAME]");
    return parent.getTableOrEmpty(path);
  }

  private static void require(ConfigSource.Document file, boolean condition, String problem) {
    if (!condition) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, file.name() + ": " + problem);
    }
  }
}
