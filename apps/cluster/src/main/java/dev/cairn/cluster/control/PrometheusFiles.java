package dev.cairn.cluster.control;

import static dev.cairn.base.error.InvalidInput.requireValid;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.Resources;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.plan.Server;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.tls.Tls;
import dev.cairn.rpc.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;

/// A directory with all that Prometheus needs to monitor a topology. Its paths are relative, so it
/// can be copied to another machine.
///
/// @param source the name of the topology file
public record PrometheusFiles(Topology topology, Path directory, String source) {
  /// The name of Prometheus's certificate.
  private static final String CLIENT = "prometheus";

  private static final String CONFIG = "prometheus.yml";
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /// Whether they have been written for this topology file.
  public boolean exist() throws IOException {
    var config = directory.resolve(CONFIG);
    return Files.exists(config) && Files.readString(config).startsWith(header());
  }

  /// Issues or renews the certificate too. Returns whether a file has changed.
  public boolean write() throws IOException {
    if (Files.exists(directory.resolve(CONFIG)) && !exist()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          directory.resolve(CONFIG) + " was not written for " + source + "; move it away first");
    }
    var files = new LinkedHashMap<String, String>();
    var certificates = topology.certificates();
    if (certificates != null) {
      requireValid(
          topology.roles().contains(CLIENT),
          "Prometheus needs a role: add 'prometheus = {}' to [roles] in "
              + source
              + ", and run 'cairn cluster apply'");
      certificates.ensure(CLIENT, CLIENT, List.of());
      for (var name : List.of("ca.pem", CLIENT + ".pem", CLIENT + ".key")) {
        files.put(name, certificates.read(name));
      }
    }
    files.put(
        "alerts.yml",
        Resources.toString(Resources.getResource(PrometheusFiles.class, "alerts.yml"), UTF_8));
    files.put(CONFIG, config());
    Files.createDirectories(directory);
    boolean hasChanged = false;
    for (var file : files.entrySet()) {
      hasChanged |= replace(directory.resolve(file.getKey()), file.getValue());
    }
    return hasChanged;
  }

  /// Asks each server for its metrics as Prometheus will. Returns the failures.
  public List<String> tryScrapes() {
    var certificates = topology.certificates();
    var tls = Tls.once(certificates == null ? TlsConfig.NONE : certificates.config(CLIENT));
    var problems = new ArrayList<String>();
    try (var http = new JsonHttpClient(TIMEOUT, TIMEOUT, tls)) {
      for (var server : topology.servers()) {
        var uri = http.uri(target(server), "/metrics");
        try {
          int status = http.send("GET", uri, null).statusCode();
          if (status != 200) {
            problems.add(
                "%s answers %s with %d; 'cairn cluster apply' sends it the roles"
                    .formatted(server.name(), uri, status));
          }
        } catch (IOException e) {
          problems.add("%s does not answer %s: %s".formatted(server.name(), uri, e.getMessage()));
        }
      }
    }
    return problems;
  }

  private String header() {
    return "# Written by 'cairn cluster' from "
        + TomlText.value(source)
        + ". Changes are overwritten.\n";
  }

  private String config() {
    return header()
        + """
        global:
          scrape_interval: 15s
        rule_files: [alerts.yml]
        scrape_configs:
        """
        + job("cairn-pd", Server::isPd)
        + job("cairn-store", Server::isStore)
        + (topology.hasHttpServers() ? job("cairn-http", Server::isHttp) : "");
  }

  private String job(String name, Predicate<Server> isMember) {
    var text = new StringBuilder("  - job_name: " + name + "\n");
    if (topology.certificates() != null) {
      text.append("    scheme: https\n");
      text.append(
          "    tls_config: {ca_file: ca.pem, cert_file: prometheus.pem, key_file: prometheus.key}\n");
    }
    text.append("    static_configs:\n");
    topology.servers().stream()
        .filter(isMember)
        .forEach(server ->
            text.append(
                "      - {targets: [\"%s\"], labels: {server: \"%s\"}}\n"
                    .formatted(target(server), server.name())));
    return text.toString();
  }

  private static HostPort target(Server server) {
    return server.isPd() ? server.address() : server.secondAddress();
  }

  /// Atomic. Only its owner can read the key.
  private boolean replace(Path file, String text) throws IOException {
    if (Files.exists(file) && Files.readString(file).equals(text)) {
      return false;
    }
    var temporary = Files.writeString(Files.createTempFile(directory, null, null), text);
    if (!file.toString().endsWith(".key")) {
      Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rw-r--r--"));
    }
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    return true;
  }
}
