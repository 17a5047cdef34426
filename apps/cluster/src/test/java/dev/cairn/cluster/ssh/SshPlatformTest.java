package dev.cairn.cluster.ssh;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.cairn.base.config.ConfigSource;
import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Registration;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The platform, its checks and its logs, through OpenSSH's server on loopback.
@Tag("full")
final class SshPlatformTest {
  private static final ClusterState NO_PD = ClusterState.unknown("no PD");
  private static final String DIRECT = "key = 'user', known-hosts = 'known', config = 'none'";

  @TempDir private Path home;
  @AutoClose private LoopbackSshd sshd;
  @AutoClose private ServerSocket takenPort;
  private final Map<String, String> environment =
      new HashMap<>(Map.of("PATH", System.getenv("PATH")));
  private Path root;

  @BeforeEach
  void start() throws IOException {
    sshd = new LoopbackSshd(home);
    takenPort = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
    root = home.resolve("it's $a *site");
  }

  @AfterEach
  void stopServers() throws IOException {
    if (Files.exists(root)) {
      ScriptHost.stopAll(root);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aServerRunsAndIsDestroyedWithEitherClient(boolean hasOpenSsh) throws IOException {
    if (!hasOpenSsh) {
      environment.remove("PATH");
    }
    var file = topology(DIRECT);
    var store = file.topology().servers().getLast();
    try (var platform = new SshPlatform(file, true, environment)) {
      assertThat(platform.inspect(NO_PD)).isEmpty();
      assertThat(root).doesNotExist();

      platform.start(store, "");
      assertThat(platform.inspect(NO_PD))
          .containsExactly(new Instance(store, Instance.State.RUNNING, false, false, false, ""));
      platform.stop(store);
      assertThat(platform.destroy(store)).isEmpty();
      assertThat(platform.destroyHostsExcept(Set.of())).isTrue();
    }
    assertThat(root).doesNotExist();
    assertThat(sshd.log().lines()).filteredOn(line -> line.startsWith("Accepted")).hasSize(1);
  }

  @Test
  void aMasterKeyStaysOnTheHostOnlyWhileItIsNeeded() throws IOException {
    Files.writeString(home.resolve("a"), "a".repeat(64));
    Files.writeString(home.resolve("b"), "b".repeat(64));
    var keys = root.resolve("servers/s3/keys").toFile();
    restartWith("encryption.master-key = 'a'", 1);
    assertThat(masterKeyErrors("encryption.master-key = 'b'")).contains("'previous-master-key'");
    assertThat(masterKeyErrors("")).contains("to turn encryption off");

    restartWith("encryption = { master-key = 'b', previous-master-key = 'a' }", 2);
    assertThat(keys.list()).hasSize(1);
    var key = keys.listFiles()[0].toPath();
    assertThat(key).hasContent("b".repeat(64));
    assertThat(Files.getPosixFilePermissions(key))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    var rotated = parse(text(port() + DIRECT) + "encryption.master-key = 'b'");
    assertThat(inspect(rotated))
        .singleElement()
        .matches(it -> !it.isOutdated() && !it.hasStaleFiles());
    Files.delete(key);
    assertThat(inspect(rotated)).singleElement().matches(Instance::hasStaleFiles);

    restartWith("encryption = { method = 'plaintext', master-key = 'b' }", 1);
    assertThat(keys).isEmptyDirectory();
    assertThat(inspect(topology(DIRECT))).singleElement().matches(it -> !it.isOutdated());
  }

  private void restartWith(String encryption, int keysAtStart) throws IOException {
    assertThat(masterKeyErrors(encryption)).isEmpty();
    var file = parse(text(port() + DIRECT) + encryption);
    var store = file.topology().servers().getLast();
    try (var platform = new SshPlatform(file, true, environment)) {
      platform.start(store, "");
      assertThat(root.resolve("servers/s3/keys").toFile().list()).hasSize(keysAtStart);
      platform.stop(store);
      ScriptHost.awaiting()
          .until(() -> observe(platform, NO_PD).isIn(Instance.State.STOPPED, store));
      platform.dropPreviousMasterKeys();
    }
  }

  private String masterKeyErrors(String encryption) throws IOException {
    try (var platform =
        new SshPlatform(parse(text(port() + DIRECT) + encryption), false, environment)) {
      return MasterKeyCheck.run(platform, observe(platform, NO_PD), _ -> Optional.empty()).stream()
          .map(Problem::line)
          .collect(Collectors.joining("\n"));
    }
  }

  @Test
  void anAgentAndAJumpHostComeFromTheConfiguration() throws IOException {
    var socket = home.resolve("agent").toString();
    var agent = new ProcessBuilder("ssh-agent", "-D", "-a", socket).start();
    try {
      ScriptHost.awaiting().until(() -> Files.exists(Path.of(socket)));
      LoopbackSshd.run(home, "env", "SSH_AUTH_SOCK=" + socket, "ssh-add", "user");
      Files.delete(home.resolve("user"));
      environment.put("SSH_AUTH_SOCK", socket);
      Files.writeString(
          home.resolve("config"),
          """
          Host jump
            HostName 127.0.0.1
          Host 127.0.0.1
            ProxyJump jump
            RequestTTY force
            RemoteCommand false
          Host *
            Port %d
            IdentityFile none
            UserKnownHostsFile %s
          """
              .formatted(sshd.port(), home.resolve("known")));

      assertThat(inspect(parse(text("config = 'config'")))).isEmpty();

      assertThat(sshd.log().lines()).filteredOn(line -> line.startsWith("Accepted")).hasSize(2);
    } finally {
      agent.destroy();
    }
  }

  @Test
  void theVariableUnlocksAKey() throws IOException {
    LoopbackSshd.run(home, "ssh-keygen", "-p", "-a", "1", "-N", "it's $secret", "-f", "user");
    // With a configuration file, the built-in client is not tried.
    var file = topology("key = 'user', known-hosts = 'known', config = '/dev/null'");
    assertThatThrownBy(() -> inspect(file)).hasMessageContaining("accepts no key");

    environment.put("CAIRN_SSH_PASSPHRASE", "it's $secret");

    assertThat(inspect(file)).isEmpty();
  }

  @Test
  void aKeyThatOthersCanReadStillWorks() throws IOException {
    Files.setPosixFilePermissions(
        home.resolve("user"), PosixFilePermissions.fromString("rw-r--r--"));

    assertThat(inspect(topology(DIRECT))).isEmpty();
  }

  @Test
  void anOpenSshThatRejectsItsConfigurationIsNotNeeded() throws IOException {
    ScriptHost.writeProgram(
        home.resolve("bin/ssh"), "#!/bin/sh\necho 'Bad configuration option: x' >&2\nexit 255\n");
    environment.put("PATH", home.resolve("bin").toString());

    assertThat(inspect(topology(DIRECT))).isEmpty();
  }

  @Test
  void aMissingKeyFileAndAnUnknownHostAreNamed() throws IOException {
    assertThatThrownBy(() -> inspect(topology(DIRECT.replace("'user'", "'usr'"))))
        .hasMessage("t.toml:4: the file %s of ssh.key does not exist", home.resolve("usr"));

    Files.writeString(home.resolve("known"), "");
    assertThatThrownBy(() -> inspect(topology(DIRECT)))
        .hasMessageStartingWith("t.toml:5: the host key of 127.0.0.1");
    assertThat(home.resolve("known")).isEmptyFile();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/bin/sh", "/usr/bin/tcsh", "/usr/bin/fish"})
  void anyLoginShellRunsTheCommand(String shell) throws IOException {
    assumeTrue(Files.isExecutable(Path.of(shell)), shell + " is not installed");
    var builder = new ProcessBuilder(shell, "-c", SshConnection.COMMAND).redirectErrorStream(true);
    builder.environment().put("HOME", home.toString());
    var process = builder.start();
    try (var input = process.getOutputStream()) {
      input.write("echo 'a!\\'\ncat\0rest".getBytes(UTF_8));
    }

    assertThat(process.getInputStream()).hasContent("a!\\\nrest");
  }

  @Test
  void theChecksReportAllErrorsAndLeaveNothing() throws IOException {
    Files.createDirectories(home.resolve("used/files"));
    var file =
        parse(
            text(port() + DIRECT)
                + """
                [store.s4]
                host = '127.0.0.1'
                port = %d
                status-port = 9
                data-dir = '%s/used'
                [store.s5]
                host = '127.0.0.1'
                port = 10
                status-port = 11
                data-dir = '%2$s/known/data'
                """
                    .formatted(takenPort.getLocalPort(), home));
    var before = home.toFile().list();

    try (var platform = new SshPlatform(file, true, environment)) {
      assertThat(errors(platform))
          .containsExactly(
              "error: t.toml:14: %s/used on 127.0.0.1 is not empty, and the new server s4 needs an empty data directory"
                  .formatted(home),
              "error: t.toml:19: %s/known on 127.0.0.1 is not a directory".formatted(home),
              "error: t.toml:12: s4 needs port %d on 127.0.0.1, where another process listens"
                  .formatted(takenPort.getLocalPort()));
    }
    assertThat(home.toFile().list()).containsExactlyInAnyOrder(before);
  }

  @Test
  void anUnreachableHostIsAnErrorOnlyForANewServer() throws IOException {
    var file = topology(DIRECT);
    sshd.close();
    var registered =
        file.topology().servers().stream()
            .map(server ->
                new Registration(
                    server.kind(),
                    server.key(),
                    server.address(),
                    "1",
                    0,
                    false,
                    "down",
                    false,
                    ""))
            .toList();

    try (var platform = new SshPlatform(file, false, environment)) {
      assertThat(errors(platform))
          .singleElement()
          .asString()
          .contains("t.toml:5: SSH to 127.0.0.1 failed");
      var cluster = new ClusterState("", registered, 0, 0, List.of());
      assertThat(HostChecks.run(platform, observe(platform, cluster)))
          .singleElement()
          .matches(problem -> !problem.isError());
    }
  }

  @Test
  void logsAreTextAndIncludeTheOutputOfAFailedStart() throws IOException {
    var file = topology(DIRECT);
    var directory = Files.createDirectories(root.resolve("servers/s1"));
    var log =
        Files.writeString(directory.resolve("server.log"), "one\ntwo\n\033[2Jthree\rlog\ts2\tx\n");
    Files.writeString(directory.resolve("output.log.1"), "cannot start");
    var servers = file.topology().servers().subList(1, 3);
    var lines = new CopyOnWriteArrayList<HostLogs.Line>();
    var failures = new CopyOnWriteArrayList<String>();

    try (var logs = new HostLogs(file, environment)) {
      logs.read(servers, 2, lines::add, failures::add);
      assertThat(lines)
          .containsExactly(
              new HostLogs.Line("s1", false, "two"),
              new HostLogs.Line("s1", false, "\\u001b[2Jthree\\u000dlog\ts2\tx"),
              new HostLogs.Line("s1", true, "cannot start"));
      assertThat(failures).singleElement().asString().startsWith("s2 is not installed");

      lines.clear();
      var _ =
          Tasks.start(Executors.callable(() -> logs.follow(servers, 1, lines::add, failures::add)));
      ScriptHost.awaiting().until(() -> lines.size() == 2);
      Files.writeString(log, "four\n", StandardOpenOption.APPEND);
      ScriptHost.awaiting().until(() -> lines.getLast().text().equals("four"));
    }
    ScriptHost.awaiting()
        .until(() ->
            !LoopbackSshd.run(home, "sh", "-c", "readlink /proc/*/cwd || true")
                .contains(directory.toString()));
  }

  private static List<String> errors(SshPlatform platform) {
    return HostChecks.run(platform, observe(platform, NO_PD)).stream()
        .filter(Problem::isError)
        .map(Problem::line)
        .toList();
  }

  private static Observation observe(SshPlatform platform, ClusterState cluster) {
    return new Observation(
        platform.file().topology().servers(), platform.inspect(cluster), cluster, List.of());
  }

  private List<Instance> inspect(TopologyFile file) throws IOException {
    try (var platform = new SshPlatform(file, false, environment)) {
      return platform.inspect(NO_PD);
    }
  }

  private TopologyFile topology(String ssh) {
    return parse(text(port() + ssh));
  }

  private String port() {
    return "port = " + sshd.port() + ", ";
  }

  /// No process listens at the servers' ports.
  private String text(String ssh) {
    return """
    release = "release.tar"
    directory = "%s"
    tls = false
    ssh = { %s }
    pd.pd1 = { host = "127.0.0.1", port = 1, peer-port = 2 }
    store.s1 = { host = "127.0.0.1", port = 3, status-port = 4 }
    store.s2 = { host = "127.0.0.1", port = 5, status-port = 6 }
    store.s3 = { host = "127.0.0.1", port = 12, status-port = 8 }
    environment.JAVA_HOME = "%s"
    """
        .formatted(root, ssh, System.getProperty("java.home"));
  }

  private TopologyFile parse(String text) {
    return TopologyFile.preview((ConfigSource.Document) ConfigSource.toml("t.toml", text), home);
  }
}
