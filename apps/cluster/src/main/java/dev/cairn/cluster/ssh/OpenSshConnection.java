package dev.cairn.cluster.ssh;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.google.common.base.Splitter;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/// A connection through OpenSSH's `ssh`, which brings agents, `~/.ssh/config` and jump hosts. One
/// process holds the connection until its input ends, and each command shares it through a socket.
final class OpenSshConnection implements SshConnection {
  static final String PASSPHRASE = "CAIRN_SSH_PASSPHRASE";

  /// Includes jump hosts, and an agent that asks for confirmation.
  private static final Duration LOGIN_TIMEOUT = Duration.ofMinutes(2);

  /// A socket's path has at most 104 bytes, of which `ssh` and the directory's name take 50.
  private static final int SOCKET_PARENT_LENGTH_MAX = 50;

  /// The exit status of `ssh` for its own errors.
  private static final int SSH_FAILED = 255;

  /// The errors of an `ssh` that cannot work with its configuration, or with the host's algorithms.
  private static final Pattern UNUSABLE =
      Pattern.compile(
          "(?i)bad configuration option|bad owner or permissions|no user exists|unable to negotiate");

  /// It does not answer a prompt for a password with the passphrase.
  private static final String ASKPASS =
      """
      #!/bin/sh
      case $1 in "Enter passphrase for "*) printf '%s\\n' "$CAIRN_SSH_PASSPHRASE" ;; *) exit 1 ;; esac
      """;

  /// These override the user's configuration.
  private static final List<String> OPTIONS =
      List.of(
          "ControlMaster=yes",
          "ControlPersist=no",
          "ClearAllForwardings=yes",
          "ForwardAgent=no",
          "ForwardX11=no",
          "RemoteCommand=none",
          "StrictHostKeyChecking=yes",
          "UpdateHostKeys=no",
          "CheckHostIP=no",
          "PasswordAuthentication=no",
          "KbdInteractiveAuthentication=no",
          "LogLevel=ERROR",
          "ServerAliveInterval=10",
          "ServerAliveCountMax=3",
          "ConnectTimeout=" + CONNECT_TIMEOUT.toSeconds());

  private final Path program;
  private final String host;
  private final TemporaryDirectory directory;
  private final Channel master;

  private OpenSshConnection(
      Path program, String host, TopologyFile file, Map<String, String> environment)
      throws IOException {
    this.program = program;
    this.host = host;
    var parent = TemporaryDirectory.defaultParent();
    this.directory =
        new TemporaryDirectory(
            parent.toString().matches("[\\w/.-]{1," + SOCKET_PARENT_LENGTH_MAX + "}")
                ? parent
                : Path.of("/tmp"));
    var builder = command(arguments(file, environment.containsKey(PASSPHRASE)));
    builder.environment().clear();
    builder.environment().putAll(environment);
    if (environment.containsKey(PASSPHRASE)) {
      var askpass = Files.writeString(directory.path().resolve("askpass"), ASKPASS);
      Files.setPosixFilePermissions(askpass, PosixFilePermissions.fromString("rwx------"));

      builder.environment().put("SSH_ASKPASS", askpass.toString());
      builder.environment().put("SSH_ASKPASS_REQUIRE", "force");
    }
    this.master = new Child(builder.start());
  }

  /// The `ssh` on the PATH.
  static Optional<Path> findProgram(Map<String, String> environment) {
    return Splitter.on(File.pathSeparator)
        .omitEmptyStrings()
        .splitToStream(environment.getOrDefault("PATH", ""))
        .map(directory -> Path.of(directory, "ssh"))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst();
  }

  /// Throws [CairnException] (CONFIG_INVALID) if trying again cannot help.
  static SshConnection open(
      Path program, String host, TopologyFile file, Map<String, String> environment)
      throws IOException {
    var connection = new OpenSshConnection(program, host, file, environment);
    try {
      connection.awaitLogin(file);
      return connection;
    } catch (IOException | CairnException e) {
      connection.close();
      throw e;
    }
  }

  private static List<String> arguments(TopologyFile file, boolean hasPassphrase) {
    var ssh = file.settings().ssh();
    var options = new ArrayList<>(OPTIONS);
    // Batch mode would also keep ssh from asking for the passphrase.
    options.add("BatchMode=" + (hasPassphrase ? "no" : "yes"));
    if (!ssh.key().isEmpty()) {
      options.add("IdentityFile=" + quote(file.resolve(ssh.key())));
      options.add("IdentitiesOnly=yes");
    }
    if (!ssh.knownHosts().isEmpty()) {
      options.add("UserKnownHostsFile=" + quote(file.resolve(ssh.knownHosts())));
    }
    var arguments = new ArrayList<String>();
    options.forEach(option -> arguments.addAll(List.of("-o", option)));
    if (!ssh.user().isEmpty()) {
      arguments.addAll(List.of("-l", ssh.user()));
    }
    if (ssh.port() != 0) {
      arguments.addAll(List.of("-p", "" + ssh.port()));
    }
    if (!ssh.config().isEmpty()) {
      arguments.add("-F");
      arguments.add(ssh.readsNoConfig() ? "/dev/null" : file.resolve(ssh.config()).toString());
    }
    return arguments;
  }

  private static String quote(Path file) {
    return '"' + file.toString().replaceAll("[\"\\\\]", "\\\\$0").replace("%", "%%") + '"';
  }

  private ProcessBuilder command(List<String> arguments) {
    var line = new ArrayList<>(List.of(program.toString(), "-T", "-S", directory.path() + "/s"));
    line.addAll(arguments);
    line.addAll(List.of("--", host, COMMAND));
    return new ProcessBuilder(line);
  }

  private void awaitLogin(TopologyFile file) throws IOException {
    var errors = Tasks.start(() -> new String(master.errors().readAllBytes(), UTF_8));
    var output = new BufferedReader(new InputStreamReader(master.output(), UTF_8));
    var _ =
        Tasks.start(() -> {
          master.send("echo; echo connected; while read -r; do :; done");
          return true;
        });
    if (Tasks.await(
        Tasks.start(() -> output.lines().anyMatch("connected"::equals)), LOGIN_TIMEOUT)) {
      return;
    }
    var text = Tasks.await(errors, LOGIN_TIMEOUT);
    var reason = HostText.line(text);
    if (text.contains("Host key verification failed")) {
      var message =
          "%s: the host key of %s, or of its jump host, is unknown or has changed; verify it, and add it by connecting with ssh (%s)"
              .formatted(file.locateHost(host), host, hostKeyReason(text));
      throw text.contains("host key is known for")
          ? new LoginException(message)
          : new CairnException(ErrorCode.CONFIG_INVALID, message);
    }
    if (UNUSABLE.matcher(text).find()) {
      throw new LoginException(
          "%s: ssh cannot log in to %s: %s".formatted(file.locateHost(host), host, reason));
    }
    if (text.contains("Permission denied (") || text.contains("Too many authentication")) {
      throw new LoginException(
          "%s: %s accepts no key; check ssh.user, ssh.key, your agent and %s (%s)"
              .formatted(file.locateHost(host), host, PASSPHRASE, reason));
    }
    if (Tasks.await(Tasks.start(master::awaitExit), LOGIN_TIMEOUT).isPresent()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "%s: cannot run bash on %s: %s".formatted(file.locateHost(host), host, reason));
    }
    throw new IOException(reason);
  }

  /// The lines of OpenSSH's long warning that say which key it is.
  private static String hostKeyReason(String errors) {
    return HostText.line(
        errors
            .lines()
            .filter(line -> line.contains("strict checking") || line.startsWith("Offending"))
            .collect(joining("\n")));
  }

  @Override
  public boolean isOpen() {
    return master.isOpen();
  }

  @Override
  public Channel start() throws IOException {
    // Without the shared connection, ssh would open another one, which does not hold the lock.
    return new Child(command(List.of("-F", "/dev/null", "-o", "ProxyCommand=false")).start());
  }

  @Override
  public void close() {
    master.close();
    directory.close();
  }

  private record Child(Process process) implements Channel {
    @Override
    public OutputStream input() {
      return process.getOutputStream();
    }

    @Override
    public InputStream output() {
      return process.getInputStream();
    }

    @Override
    public InputStream errors() {
      return process.getErrorStream();
    }

    @Override
    public boolean isOpen() {
      return process.isAlive();
    }

    @Override
    public OptionalInt awaitExit() throws InterruptedException {
      int status = process.waitFor();
      return status == SSH_FAILED ? OptionalInt.empty() : OptionalInt.of(status);
    }

    @Override
    public void close() {
      // Unlike Process.destroy, this does not wait for a thread that is writing the input.
      process.toHandle().destroyForcibly();
      process.onExit().join();
    }
  }
}
