package dev.cairn.cluster.ssh;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.google.common.base.Throwables;
import com.google.common.io.Resources;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.ssh.SshConnection.Channel;
import dev.cairn.cluster.ssh.SshConnection.LoginException;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs `control.sh` on hosts, with one connection each. Threads may use different hosts at a time.
///
/// The commands throw [CairnException]; with CONFIG_INVALID if trying again cannot help.
final class SshHosts implements AutoCloseable {
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(30);
  private static final Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);

  /// The script's exit status for an error that trying again cannot fix.
  private static final int REFUSED = 3;

  private final Map<String, SshConnection> connections = new ConcurrentHashMap<>();
  private final Map<String, Channel> heldLocks = new ConcurrentHashMap<>();
  private final TopologyFile file;
  private final boolean locks;
  private final Map<String, String> environment;
  private final String script = resource("control.sh");

  /// @param locks whether each connection holds the host's lock, which keeps other commands from
  ///   changing the cluster
  /// @param environment that of this process
  SshHosts(TopologyFile file, boolean locks, Map<String, String> environment) {
    this.file = file;
    this.locks = locks;
    this.environment = environment;
    var ssh = file.settings().ssh();
    requireFile("key", ssh.key());
    requireFile("known-hosts", ssh.knownHosts());
    requireFile("config", ssh.readsNoConfig() ? "" : ssh.config());
  }

  private void requireFile(String key, String name) {
    var path = file.resolve(name);
    if (!name.isEmpty() && (!Files.isReadable(path) || Files.isDirectory(path))) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "%s: the file %s of ssh.%s %s"
              .formatted(
                  file.locate("ssh", key),
                  path,
                  key,
                  Files.exists(path) ? "cannot be read" : "does not exist"));
    }
  }

  private static String resource(String name) {
    try {
      return Resources.toString(Resources.getResource(SshHosts.class, name), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String script() {
    return script;
  }

  /// Returns the output of a command that does not need the cluster's directory to exist.
  List<String> read(String host, String... arguments) {
    return collect(
        host, new Call(script, InputStream.nullInputStream(), false, List.of(arguments)));
  }

  /// Returns the output of `survey.sh`.
  List<String> survey(String host, String variables, List<String> arguments) {
    return collect(
        host,
        new Call(
            resource("survey.sh") + script,
            new ByteArrayInputStream(variables.getBytes(UTF_8)),
            false,
            Stream.concat(Stream.of("survey"), arguments.stream()).toList()));
  }

  List<String> run(String host, String... arguments) {
    return run(host, InputStream.nullInputStream(), arguments);
  }

  /// Returns the output of a command that may change the host.
  List<String> run(String host, InputStream input, String... arguments) {
    return collect(host, new Call(script, input, true, List.of(arguments)));
  }

  /// Passes on the output of a command that changes nothing, and may run until its input ends.
  void stream(String host, List<String> arguments, Consumer<String> lines) {
    execute(host, new Call(script, null, false, arguments), lines);
  }

  /// @param input null to keep the input open, and to wait without a timeout
  private record Call(
      String script, @Nullable InputStream input, boolean changes, List<String> arguments) {}

  private List<String> collect(String host, Call call) {
    var lines = new ArrayList<String>();
    execute(host, call, lines::add);
    return lines;
  }

  private void execute(String host, Call call, Consumer<String> lines) {
    var name = call.arguments.getFirst();
    try (var channel = connection(host, call.changes).start()) {
      var errors = Tasks.start(() -> new String(channel.errors().readAllBytes(), UTF_8));
      // If the input cannot be sent, the exit status says why.
      var _ = Tasks.start(() -> send(channel, call));
      var exit =
          Tasks.start(() -> {
            readLines(channel.output(), lines);
            return channel.awaitExit();
          });
      int status =
          Tasks.await(exit, call.input == null ? FOREVER : COMMAND_TIMEOUT)
              .orElseThrow(() -> new IOException("'" + name + "' did not finish"));
      if (status != 0) {
        throw new CairnException(
            status == REFUSED ? ErrorCode.CONFIG_INVALID : ErrorCode.REQUEST_FAILED,
            host + ": " + name + ": " + HostText.line(Tasks.await(errors, COMMAND_TIMEOUT)));
      }
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "SSH to " + host + " failed: " + HostText.line(reason(e)), e);
    }
  }

  private static String reason(IOException failure) {
    return Throwables.getCausalChain(failure).reversed().stream()
        .map(Throwable::getMessage)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(failure.toString());
  }

  private long send(Channel channel, Call call) throws IOException {
    channel.send(invocation(call.script, call.arguments));
    if (call.input == null) {
      return 0;
    }
    try (var input = channel.input()) {
      return call.input.transferTo(input);
    }
  }

  /// Only a line feed ends a line, so that a carriage return in a log cannot forge one.
  private static void readLines(InputStream stream, Consumer<String> lines) throws IOException {
    var reader = new BufferedReader(new InputStreamReader(stream, UTF_8));
    var line = new StringBuilder();
    for (int next = reader.read(); next >= 0; next = reader.read()) {
      if (next == '\n') {
        lines.accept(line.toString());
        line.setLength(0);
      } else {
        line.append((char) next);
      }
    }
  }

  private SshConnection connection(String host, boolean changes) throws IOException {
    var connection = connections.get(host);
    if (connection == null || !connection.isOpen()) {
      disconnect(host);
      connection = connect(host);
      connections.put(host, connection);
    }
    var lock = heldLocks.get(host);
    if (locks && (lock == null || !lock.isOpen())) {
      lock(host, connection, changes);
    }
    return connection;
  }

  private SshConnection connect(String host) throws IOException {
    var ssh = file.settings().ssh();
    boolean needsOpenSsh = !ssh.config().isEmpty() && !ssh.readsNoConfig();
    var program = OpenSshConnection.findProgram(environment);
    if (program.isEmpty() && needsOpenSsh) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          file.locate("ssh", "config") + ": ssh.config needs OpenSSH's ssh on the PATH");
    }
    if (program.isEmpty()) {
      return BuiltInConnection.open(host, file, environment);
    }
    try {
      return OpenSshConnection.open(program.get(), host, file, environment);
    } catch (LoginException refused) {
      if (needsOpenSsh) {
        throw refused;
      }
      // OpenSSH skips key files that others can read, and its configuration may not suit this
      // cluster.
      try {
        return BuiltInConnection.open(host, file, environment);
      } catch (IOException | CairnException e) {
        refused.addSuppressed(e);
        throw refused;
      }
    }
  }

  /// The lock lasts until the channel's input ends with the connection. Before the first change, a
  /// host without the cluster's directory stays unlocked, so that a plan that fails leaves nothing.
  private void lock(String host, SshConnection connection, boolean creates) throws IOException {
    var channel = connection.start();
    channel.send(invocation(script, List.of("lock", creates ? "create" : "existing")));
    var output = new BufferedReader(new InputStreamReader(channel.output(), UTF_8));
    var answer =
        Tasks.await(
            Tasks.start(
                () -> output.lines().filter(Set.of("locked", "absent")::contains).findFirst()),
            COMMAND_TIMEOUT);
    if (answer.equals(Optional.of("locked"))) {
      heldLocks.put(host, channel);
      return;
    }
    try (channel) {
      if (answer.isPresent()) {
        return;
      }
      var reason = HostText.line(new String(channel.errors().readAllBytes(), UTF_8));
      if (Tasks.await(Tasks.start(channel::awaitExit), COMMAND_TIMEOUT).isEmpty()) {
        throw new IOException("'lock' did not finish");
      }
      throw new CairnException(ErrorCode.CONFIG_INVALID, host + ": " + reason);
    }
  }

  private String invocation(String text, List<String> arguments) {
    return "cluster_directory=%s\nset -- %s\n%s"
        .formatted(
            quote(file.settings().directory()),
            arguments.stream().map(SshHosts::quote).collect(joining(" ")),
            text);
  }

  static String quote(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }

  private void disconnect(String host) {
    var lock = heldLocks.remove(host);
    if (lock != null) {
      lock.close();
    }
    var connection = connections.remove(host);
    if (connection != null) {
      connection.close();
    }
  }

  @Override
  public void close() {
    List.copyOf(connections.keySet()).forEach(this::disconnect);
  }
}
