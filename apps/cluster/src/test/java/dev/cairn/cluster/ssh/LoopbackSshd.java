package dev.cairn.cluster.ssh;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// OpenSSH's server on a loopback port, with the keys `host` and `user`, the known-hosts file
/// `known`, and `release.tar` with the server of [ScriptHost].
final class LoopbackSshd implements AutoCloseable {
  private static final String SSHD = "/usr/sbin/sshd";

  /// As root, sshd needs a directory in `/run`, which a mount namespace keeps private.
  private static final String START =
      """
      ((EUID)) || exec unshare --mount sh -ec 'mount -t tmpfs none /run; mkdir /run/sshd; exec "$@"' sh "$@"
      exec "$@"
      """;

  private final Path home;
  private final int port;
  private final Process process;

  /// Skips the test if OpenSSH is missing.
  LoopbackSshd(Path home, String... options) throws IOException {
    assumeTrue(Files.isExecutable(Path.of(SSHD)), SSHD + " is not installed");
    this.home = home;
    this.port = freePort();
    prepare(home, "[127.0.0.1]:" + port);
    var log = home.resolve("sshd.log");
    var line =
        new ArrayList<>(List.of("bash", "-c", START, "bash", SSHD, "-D", "-e", "-f", "/dev/null"));
    Stream.concat(
            Stream.of(
                "HostKey " + home.resolve("host"),
                "ListenAddress 127.0.0.1:" + port,
                "AuthorizedKeysFile " + home.resolve("user.pub"),
                "AuthenticationMethods publickey",
                "PermitOpen 127.0.0.1:" + port,
                "SetEnv HOME=" + home,
                "StrictModes no",
                "PidFile none"),
            Stream.of(options))
        .forEach(option -> line.addAll(List.of("-o", option)));
    this.process =
        new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    ScriptHost.awaiting()
        .untilAsserted(() -> assertThat(log).content().contains("Server listening"));
  }

  /// Writes the keys and the release.
  static void prepare(Path home, String knownName) throws IOException {
    for (var key : List.of("host", "user")) {
      run(home, "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key);
    }
    Files.writeString(
        home.resolve("known"), knownName + " " + Files.readString(home.resolve("host.pub")));
    pack(home, ScriptHost.SERVER);
  }

  static void pack(Path home, String launcher) throws IOException {
    ScriptHost.writeProgram(home.resolve("release/cairn"), launcher);
    run(home, "tar", "-cf", "release.tar", "release");
  }

  static String run(Path directory, String... line) throws IOException {
    var process =
        new ProcessBuilder(line).directory(directory.toFile()).redirectErrorStream(true).start();
    process.getOutputStream().close();
    var output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.onExit().join().exitValue()).as(output).isZero();
    return output;
  }

  static int freePort() throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  int port() {
    return port;
  }

  String log() throws IOException {
    return Files.readString(home.resolve("sshd.log"));
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().join();
  }
}
