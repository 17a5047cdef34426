package dev.cairn.cluster.ssh;

import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.cert.CertificateDirectory;
import dev.cairn.cluster.control.Topology;
import dev.cairn.cluster.plan.Server;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A topology file, which docs/operate/cluster.md describes.
public final class TopologyFile {
  /// Stands for the fingerprint of a CA that `deploy` has yet to create.
  private static final String PENDING_AUTHORITY = "pending";

  private final Topology topology;
  private final Settings settings;
  private final Map<Server, String> zones;
  private final SourceLines lines;
  private final Path base;

  /// The keys outside the tables of servers.
  public record Settings(
      String name,
      String release,
      String directory,
      String listen,
      String certificates,
      boolean tls,
      boolean systemd,
      Ssh ssh,
      Map<String, String> environment,
      List<String> httpNames,
      String leaderZone) {}

  /// `[ssh]`. An empty text and the port 0 leave the choice to the SSH client.
  public record Ssh(String user, int port, String key, String knownHosts, String config) {
    boolean readsNoConfig() {
      return config.equals("none");
    }
  }

  /// `[pd.NAME]`.
  public record Pd(String host, int port, int peerPort, String dataDir, String zone) {}

  /// `[store.NAME]` and `[edge.NAME]`.
  public record Store(String host, int port, int statusPort, String dataDir, String zone) {}

  /// `[http.NAME]`.
  public record Http(String host, int port, int statusPort) {}

  /// `[encryption]`, without its master keys.
  public record DataKeys(String method, String dataKeyRotationPeriod) {}

  /// A master key in `[encryption]` that is a table.
  public record Kms(String keyId, String region, String endpoint) {}

  private TopologyFile(TopologyParser parser, Settings settings, Path base, String authority) {
    this.settings = settings;
    this.base = base;
    this.lines = parser.lines();
    var servers = parser.servers(authority);
    this.topology =
        parser.topology(
            servers,
            certificates(settings, base),
            new EncryptionTable(lines, base).read(),
            settings);
    this.zones = new HashMap<>();
    servers.forEach(declared -> zones.put(declared.server(), declared.zone()));
  }

  /// Throws [CairnException] (CONFIG_INVALID), with the line if there is one.
  ///
  /// @param base the directory to which its local paths are relative
  /// @param mayCreateCa whether to create the CA if there is none
  public static TopologyFile of(ConfigSource.Document file, Path base, boolean mayCreateCa) {
    var certificates = preview(file, base).topology.certificates();
    if (certificates != null && !certificates.has(CertificateDirectory.CA)) {
      if (!mayCreateCa) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID,
            "%s: %s does not exist; 'cairn cluster deploy' creates the CA of a new cluster"
                .formatted(
                    new SourceLines(file).of(List.of("certificates")),
                    certificates.path().resolve("ca.pem")));
      }
      certificates.createAuthority(CertificateDirectory.CA_VALIDITY);
    }
    return preview(file, base);
  }

  /// Like [#of], but it neither needs nor creates a CA. Without one, no server can be installed.
  public static TopologyFile preview(ConfigSource.Document file, Path base) {
    var parser = new TopologyParser(new SourceLines(file));
    var settings = parser.settings();
    var certificates = certificates(settings, base);
    var authority = "";
    if (certificates != null) {
      authority =
          certificates.has(CertificateDirectory.CA)
              ? certificates.fingerprint()
              : PENDING_AUTHORITY;
    }
    return new TopologyFile(parser, settings, base, authority);
  }

  private static @Nullable CertificateDirectory certificates(Settings settings, Path base) {
    return settings.tls ? new CertificateDirectory(resolve(base, settings.certificates)) : null;
  }

  public Topology topology() {
    return topology;
  }

  public Settings settings() {
    return settings;
  }

  /// The server's key `zone`; empty if it has none.
  String zone(Server server) {
    return zones.getOrDefault(server, "");
  }

  /// The hosts of the servers, sorted.
  List<String> hosts() {
    return topology.servers().stream()
        .map(server -> server.address().host())
        .distinct()
        .sorted()
        .toList();
  }

  List<Server> serversOn(String host) {
    return topology.servers().stream()
        .filter(server -> server.address().host().equals(host))
        .toList();
  }

  String listenHost(Server server) {
    return settings.listen.isEmpty() ? server.address().host() : settings.listen;
  }

  /// An absolute path on the server's host.
  String dataDirectory(Server server) {
    return server.dataDir().startsWith("/")
        ? server.dataDir()
        : settings.directory.replaceFirst("/*$", "/servers/")
            + server.name()
            + "/"
            + server.dataDir();
  }

  /// The server's configuration file.
  String config(Server server) {
    return topology.config(server, listenHost(server));
  }

  SourceLines lines() {
    return lines;
  }

  /// The file and the line of a key, as `FILE:LINE`.
  public String locate(String... path) {
    return lines.of(List.of(path));
  }

  /// The file and the line that names the host.
  String locateHost(String host) {
    var servers = serversOn(host);
    return servers.isEmpty() ? locate() : lines.ofServer(servers.getFirst(), "host");
  }

  Path resolve(String path) {
    return resolve(base, path);
  }

  static Path resolve(Path base, String path) {
    return base.resolve(
        path.startsWith("~/") ? System.getProperty("user.home") + path.substring(1) : path);
  }
}
