package dev.cairn.tools.tidb;

import dev.cairn.base.env.Interrupts;
import dev.cairn.base.env.PrivateFiles;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.rpc.channel.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A `tidb-server` child process that listens on loopback only and keeps its files in one
/// directory. It ends when this process does, even if this one is killed. Thread-safe.
public final class TidbProcess implements AutoCloseable {
  /// The address of both ports.
  public static final String HOST = "127.0.0.1";

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

  private final Config config;
  private final Process process;
  private final long logStart;

  /// How to run TiDB.
  ///
  /// @param binary the `tidb-server` executable
  /// @param dir its working directory, for temporary files and the slow query log
  /// @param log receives its log and its output
  /// @param port the MySQL port
  /// @param arguments the store to use, see [#onCairn], and any further flags
  public record Config(
      Path binary, Path dir, Path log, int port, int statusPort, List<String> arguments) {
    public Config {
      arguments = List.copyOf(arguments);
    }
  }

  private TidbProcess(Config config, Process process, long logStart) {
    this.config = config;
    this.process = process;
    this.logStart = logStart;
  }

  /// The arguments that make TiDB use the cluster with these PD addresses (`host:port`).
  public static List<String> onCairn(List<String> pdAddresses) {
    return List.of("--store=tikv", "--path=" + String.join(",", pdAddresses));
  }

  /// Throws CONFIG_INVALID unless `binary` is an executable file. `flag` names its source.
  public static void checkBinary(String flag, Path binary) {
    String problem;
    if (!Files.exists(binary)) {
      problem = "does not exist";
    } else if (!Files.isRegularFile(binary)) {
      problem = "is not a file";
    } else if (!Files.isExecutable(binary)) {
      problem = "is not executable";
    } else {
      return;
    }
    throw new CairnException(
        ErrorCode.CONFIG_INVALID,
        "%s %s %s; give the path of a tidb-server".formatted(flag, binary, problem));
  }

  /// Starts TiDB without waiting for it; see [#awaitReady].
  public static TidbProcess start(Config config) {
    try {
      var temp = PrivateFiles.createDirectories(config.dir.toAbsolutePath().resolve("tmp"));
      PrivateFiles.prepare(slowLog(temp));
      var log = PrivateFiles.prepare(config.log.toAbsolutePath());
      long logStart = Files.size(log);
      var builder =
          new ProcessBuilder(command(config, temp))
              .directory(config.dir.toFile())
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
      builder.environment().put("TMPDIR", temp.toString());
      var process = builder.start();
      endWithThisProcess(process);
      return new TidbProcess(config, process, logStart);
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "TiDB failed to start: " + e.getMessage(), e);
    }
  }

  private static List<String> command(Config config, Path temp) {
    var command = new ArrayList<String>();
    command.add(config.binary.toAbsolutePath().toString());
    command.addAll(config.arguments);
    command.addAll(
        List.of(
            "--host=" + HOST,
            "--status-host=" + HOST,
            "--advertise-address=" + HOST,
            "-P=" + config.port,
            "--status=" + config.statusPort,
            "--socket=",
            "--temp-dir=" + temp,
            "--log-slow-query=" + slowLog(temp)));
    return command;
  }

  private static Path slowLog(Path temp) {
    return temp.resolveSibling("tidb-slow.log");
  }

  /// Starts a shell that kills `tidb` once its standard input, a pipe from this process, closes.
  private static void endWithThisProcess(Process tidb) throws IOException {
    try {
      var script = "read line; kill -KILL \"$0\"";
      var watchdog =
          new ProcessBuilder("/bin/sh", "-c", script, Long.toString(tidb.pid()))
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      var _ = tidb.onExit().thenRun(() -> watchdog.toHandle().destroyForcibly());
    } catch (IOException e) {
      tidb.destroyForcibly();
      throw e;
    }
  }

  /// Waits until TiDB accepts connections. Throws REQUEST_FAILED if it exits or `timeout` passes.
  public void awaitReady(Duration timeout) {
    long started = System.nanoTime();
    try (var http = JsonHttpClient.local(PROBE_TIMEOUT)) {
      while (http.get(new HostPort(HOST, config.statusPort), "/status").isEmpty()) {
        if (awaitExit(POLL_INTERVAL)) {
          throw new CairnException(ErrorCode.REQUEST_FAILED, describeExit());
        }
        if (System.nanoTime() - started > timeout.toNanos()) {
          throw new CairnException(
              ErrorCode.REQUEST_FAILED,
              "TiDB is not ready after %d s; see %s".formatted(timeout.toSeconds(), config.log));
        }
      }
    }
  }

  /// Completes, with a message for the user, when TiDB has exited for any reason.
  public CompletableFuture<String> exit() {
    return process.onExit().thenApply(_ -> describeExit());
  }

  private String describeExit() {
    var cause = TidbLog.exitCause(config.log, logStart);
    return "TiDB (process %d) exited with code %d%s; see %s"
        .formatted(
            process.pid(), process.exitValue(), cause.isEmpty() ? "" : ": " + cause, config.log);
  }

  public Config config() {
    return config;
  }

  public long pid() {
    return process.pid();
  }

  /// The command that opens a SQL session.
  public String mysqlCommand() {
    return "mysql --comments --host " + HOST + " --port " + config.port + " --user root";
  }

  /// Stops TiDB gracefully, or by force after a timeout, and waits until it has exited.
  @Override
  public void close() {
    process.destroy();
    try {
      if (!process.waitFor(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        process.destroyForcibly().waitFor();
      }
    } catch (InterruptedException _) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }

  private boolean awaitExit(Duration timeout) {
    try {
      return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      throw Interrupts.failure("interrupted while waiting for TiDB", e);
    }
  }
}
