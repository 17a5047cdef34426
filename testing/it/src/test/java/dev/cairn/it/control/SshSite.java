package dev.cairn.it.control;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.hash.Hashing;
import dev.cairn.cluster.cert.CertificateDirectory;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.Prometheus;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.hosts.Host;
import dev.cairn.it.hosts.Network;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.tls.Tls;
import dev.cairn.rpc.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Hosts with OpenSSH, and the files that `cairn cluster` needs for them. Host number N runs the
/// servers `pdN` and `sN`.
final class SshSite implements AutoCloseable {
  private static final String SSHD = "/usr/sbin/sshd";
  private static final Duration DEPLOY_TIMEOUT = Duration.ofMinutes(15);

  /// Each host has its own `root` directory, and a PID namespace that ends its servers with it.
  private static final String HOST_SCRIPT =
      """
      cd "$0" && mkdir -p root "$1" && mount --bind "$1" root
      mount -t tmpfs none /run && mkdir /run/sshd
      "$3" -D -e -f /dev/null -h "$0/host" -o "ListenAddress $2" -o "SetEnv HOME=$0" \\
        -o "AuthorizedKeysFile $0/user.pub" -o "StrictModes no" -o "PasswordAuthentication no" &
      read -r
      """;

  private final List<Host> hosts = new ArrayList<>();
  private final List<ExternalProgram> daemons = new ArrayList<>();
  private final Network network;
  private final Path home;
  private final String sshConfig = ", config = \"none\"";

  SshSite(Network network) {
    this.network = network;
    this.home = network.home();
  }

  /// Skips the test if OpenSSH is missing.
  void startHosts(int count) throws IOException {
    assumeTrue(Files.isExecutable(Path.of(SSHD)), SSHD + " is not installed");
    assumeTrue(ExternalProgram.isInstalled("ssh-keygen"), "ssh-keygen is not installed");
    for (var key : List.of("host", "user")) {
      Command.run(List.of("ssh-keygen", "-t", "ed25519", "-N", "", "-f", home + "/" + key), "")
          .assertSuccess();
    }
    for (int i = 0; i < count; i++) {
      hosts.add(network.addHost("node" + i));
      daemons.add(startDaemon(i));
    }
    trust("host");
  }

  private ExternalProgram startDaemon(int number) {
    var host = host(number);
    var line = new ArrayList<>(List.of("unshare", "--pid", "--kill-child", "--mount-proc"));
    line.addAll(
        List.of("bash", "-ec", HOST_SCRIPT, home.toString(), host.name(), host.ipv4(), SSHD));
    var daemon = host.start(line.toArray(String[]::new));
    daemon.awaitOutput("Server listening");
    return daemon;
  }

  /// Ends all processes of the host at once, and drops its packets.
  void kill(int number) {
    network.isolate(host(number));
    daemons.get(number).close();
  }

  /// Starts a killed host's SSH server, and nothing else.
  void boot(int number) {
    network.heal();
    daemons.set(number, startDaemon(number));
  }

  Host host(int number) {
    return hosts.get(number);
  }

  /// The cluster's directory on that host.
  Path directory(int number) {
    return home.resolve(host(number).name());
  }

  /// The client addresses of the first PD members.
  String pdAddresses(int members) {
    return hosts.stream().limit(members).map(host -> host.ipv4() + ":2379").collect(joining(","));
  }

  /// Makes `host`, or the wrong key `user`, the known key of all hosts.
  void trust(String key) throws IOException {
    Files.writeString(
        home.resolve("known"),
        hosts.stream().map(Host::ipv4).collect(joining(","))
            + " "
            + Files.readString(home.resolve(key + ".pub")));
  }

  /// Creates a release whose launcher runs this command line.
  void pack(String release, List<String> cairn) throws IOException {
    var launcher = Files.createDirectory(home.resolve(release)).resolve("cairn");
    Files.writeString(launcher, "#!/bin/sh\nexec '" + String.join("' '", cairn) + "' \"$@\"\n");
    Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
    var archive = home.resolve(release + ".tar").toString();
    Command.run(List.of("tar", "-C", home.toString(), "-cf", archive, release), "").assertSuccess();
  }

  /// Writes the topology file, with TLS and the role `app`.
  ///
  /// @param more further tables
  void writeTopology(String release, int members, int stores, String storeConfig, String more)
      throws IOException {
    var text =
        new StringBuilder(
            """
            release = "%s.tar"
            directory = "%s/root/"
            ssh = { key = "user", known-hosts = "known"%s }
            roles = { app = "read-write", prometheus = {} }
            listen = "0.0.0.0"
            environment = { NOTE = "it's $(text)", JAVA_HOME = "%s" }
            [store-config]
            %s
            """
                .formatted(release, home, sshConfig, System.getProperty("java.home"), storeConfig));
    for (int i = 0; i < stores; i++) {
      var host = i + "]\nhost = '" + host(i).ipv4() + "'\n";
      text.append("[store.s" + host).append(i < members ? "[pd.pd" + host : "");
    }
    Files.writeString(topology(), text + more);
  }

  /// Changes the topology file, which then has no roles either.
  void turnTlsOff() throws IOException {
    Files.writeString(
        topology(), Files.readString(topology()).replaceFirst("roles = .*", "tls = false"));
  }

  /// The table of an HTTP server `api` on that host.
  String httpServer(int number) {
    return "[http.api]\nhost = '" + host(number).ipv4() + "'\n[http-config]\n" + Builds.HTTP_CONFIG;
  }

  void assertHttpServes(int number) {
    DeployedHttp.assertServes(host(number), host(number).ipv4(), credentials("app"));
  }

  /// Packs the previous release as `old`, and deploys the topology with its command.
  void deployWithTheOldRelease() throws IOException {
    pack("old", Builds.released());
    var line = new ArrayList<>(Builds.released());
    line.addAll(List.of("cluster", "deploy", "--yes", topology().toString()));
    try (var deploy = ExternalProgram.start(line.toArray(String[]::new))) {
      deploy.awaitSuccess(DEPLOY_TIMEOUT);
    }
  }

  /// Returns the key, which follows from the file's name.
  String createMasterKey(String file) throws IOException {
    var key = Hashing.sha256().hashUnencodedChars(file).toString();
    Files.writeString(home.resolve(file), key);
    return key;
  }

  /// Runs all phases, and checks that the last one shuts out the old CA's certificates. The load
  /// reloads its files from `certs`.
  void replaceCa(StrictLoad load) throws IOException {
    admin(1, "token", "create", "intruder").assertSuccess();
    var old = copyCredentials("admin");
    for (var phase : List.of("trust", "reissue", "finish")) {
      assertThat(acceptance(old)).as("before " + phase).containsOnly(true);
      var output = clusterOn(List.of(phase), "replace-ca", "--yes").checkedOutput();
      assertThat(output.contains("intruder")).as(output).isEqualTo(phase.equals("finish"));
      load.awaitProgress();
    }
    assertThat(acceptance(old)).containsOnly(false);
    assertThat(acceptance(credentials("admin"))).containsOnly(true);
  }

  /// A copy of a certificate and its key, with the `ca.pem` in `certs`.
  TlsConfig copyCredentials(String name) throws IOException {
    var tls = credentials(name);
    var copy = Files.createTempDirectory(home, name);
    return new TlsConfig(
        tls.caPath(),
        Files.copy(Path.of(tls.certPath()), copy.resolve("pem")).toString(),
        Files.copy(Path.of(tls.keyPath()), copy.resolve("key")).toString(),
        List.of());
  }

  /// Whether the first PD member and the first store answer a client with these files.
  List<Boolean> acceptance(TlsConfig tls) {
    try (var http = new JsonHttpClient(RealCluster.DEADLINE, Tls.once(tls))) {
      return List.of(
          http.get(new HostPort(host(0).ipv4(), 2379), "/pd/api/v1/tls").isPresent(),
          http.get(new HostPort(host(0).ipv4(), 20_180), "/tls").isPresent());
    }
  }

  Path topology() {
    return home.resolve("topology.toml");
  }

  /// Runs `cairn cluster` on the topology file, in this JVM.
  Command cluster(String... arguments) {
    return clusterOn(List.of(), arguments);
  }

  /// The same for a command that takes names after the file.
  Command clusterOn(List<String> names, String... arguments) {
    var line = new ArrayList<>(List.of(arguments));
    line.addFirst("cluster");
    line.add(topology().toString());
    line.addAll(names);
    return Command.cairn(line);
  }

  /// Runs any other command as the administrator.
  Command admin(int members, String... arguments) {
    var line = new ArrayList<>(List.of(arguments));
    var tls = credentials("admin");
    line.addAll(
        List.of(
            "--pd=" + pdAddresses(members),
            "--timeout=60",
            "--ca-path=" + tls.caPath(),
            "--cert-path=" + tls.certPath(),
            "--key-path=" + tls.keyPath()));
    return Command.cairn(line);
  }

  /// Runs Prometheus on the generated files, until it has scraped exactly these servers.
  void assertPrometheusScrapes(String... servers) {
    assumeTrue(ExternalProgram.isInstalled("prometheus"), "prometheus is not installed");
    try (var prometheus = new Prometheus(home.resolve("prometheus/prometheus.yml"))) {
      RealCluster.awaiting("a scrape of each server")
          .untilAsserted(() ->
              assertThat(prometheus.query("up == 1").findValuesAsText("server"))
                  .containsExactlyInAnyOrder(servers));
      assertThat(prometheus.query("up")).hasSize(servers.length);
      assertThat(prometheus.rules()).isNotEmpty();
    }
  }

  /// Issues a certificate for the role `app`, after the deployment.
  TlsConfig issueAppCertificate() {
    Command.cairn(List.of("cert", "issue", "app", "--dir=" + home.resolve("certs")))
        .assertSuccess();
    return credentials("app");
  }

  TlsConfig credentials(String role) {
    return new CertificateDirectory(home.resolve("certs")).config(role);
  }

  /// The directories of the servers that have been removed from that host.
  List<Path> removedServers(int number) throws IOException {
    var removed = directory(number).resolve("removed");
    if (!Files.exists(removed)) {
      return List.of();
    }
    try (var directories = Files.list(removed)) {
      return directories.toList();
    }
  }

  @Override
  public void close() {
    daemons.forEach(ExternalProgram::close);
  }
}
