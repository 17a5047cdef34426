package dev.cairn.cluster.ssh;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.io.Resources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A host with a real systemd, logind and sshd in namespaces; see `systemd-host.sh`. It has the
/// users `root` and `cairn`, and kills a user's processes at logout.
final class SystemdHost implements AutoCloseable {
  private final Path home;
  private final Path cgroup;
  private Process boot;

  /// Skips the test without root, a cgroup2 file system or the programs.
  SystemdHost(Path home) throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
    for (var program :
        List.of(
            "/lib/systemd/systemd-logind",
            "/usr/bin/dbus-daemon",
            "/usr/bin/sudo",
            "/usr/sbin/sshd")) {
      assumeTrue(Files.isExecutable(Path.of(program)), program + " is not installed");
    }
    var hierarchy =
        Stream.of("/sys/fs/cgroup", "/sys/fs/cgroup/unified")
            .filter(path -> Files.isWritable(Path.of(path, "cgroup.subtree_control")))
            .findFirst();
    assumeTrue(hierarchy.isPresent(), "needs a writable cgroup2 file system");
    var own =
        Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
            .filter(line -> line.startsWith("0::"))
            .findFirst()
            .orElseThrow();
    this.home = home;
    this.cgroup =
        Path.of(hierarchy.get(), own.substring("0::".length()), "cairn-test-" + home.getFileName());
    LoopbackSshd.prepare(home, "127.0.0.1");
    Files.writeString(home.resolve("systemd-host.sh"), resource("systemd-host.sh"));
  }

  static String resource(String name) throws IOException {
    return Resources.toString(Resources.getResource(SystemdHost.class, name), UTF_8);
  }

  /// Boots the host, after cutting its power if it runs.
  void boot() throws IOException {
    close();
    var log = home.resolve("boot.log");
    boot =
        new ProcessBuilder("bash", "./systemd-host.sh", "boot", cgroup.toString())
            .directory(home.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    Files.writeString(
        home.resolve("config"),
        "ProxyCommand bash '%s/systemd-host.sh' connect %d\n".formatted(home, boot.pid()));
    ScriptHost.awaiting()
        .until(() ->
            !boot.isAlive()
                || (init().isPresent()
                    && run("grep -c ':0016 .* 0A' /proc/net/tcp || true").equals("1")));
    assertThat(boot.isAlive()).as(Files.readString(log)).isTrue();
  }

  private Optional<ProcessHandle> init() {
    return boot.children()
        .filter(child -> child.info().command().orElse("").endsWith("/systemd"))
        .findAny();
  }

  /// Runs a command as root on the host, and returns its output.
  String run(String command) throws IOException {
    var target = "--target=" + init().orElseThrow().pid();
    return LoopbackSshd.run(
            home,
            "nsenter",
            target,
            "--mount",
            "--pid",
            "--net",
            "--cgroup",
            "--uts",
            "--ipc",
            "bash",
            "-ec",
            command)
        .strip();
  }

  /// Where this machine sees a file below the host's `/srv`.
  Path local(String path) {
    return home.resolve(path.substring(1));
  }

  @Override
  public void close() throws IOException {
    if (boot == null) {
      return;
    }
    boot.destroyForcibly().onExit().join();
    boot = null;
    ScriptHost.awaiting()
        .until(() -> Files.readString(cgroup.resolve("cgroup.events")).contains("populated 0"));
    LoopbackSshd.run(home, "find", cgroup.toString(), "-type", "d", "-delete");
  }
}
