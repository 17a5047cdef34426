package dev.cairn.it.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs the installed `etcdctl` against one address.
///
/// @param address `host:port`
public record Etcdctl(String address) {
  private static final long SECONDS_PER_COMMAND = 60;

  /// Runs a command that must succeed and returns its output.
  public String run(String... arguments) {
    return runWithInput("", arguments);
  }

  /// Like [#run], with standard input.
  public String runWithInput(String input, String... arguments) {
    try (var command = start(arguments)) {
      command.writeAndCloseInput(input);
      int code = command.awaitExit();
      if (code != 0) {
        throw new AssertionError("etcdctl " + List.of(arguments) + ": " + command.output());
      }
      return command.output();
    }
  }

  /// Runs a command that must fail and returns its output.
  public String fail(String... arguments) {
    try (var command = start(arguments)) {
      if (command.awaitExit() == 0) {
        throw new AssertionError("etcdctl " + List.of(arguments) + " did not fail");
      }
      return command.output();
    }
  }

  /// Starts a command that runs until it is closed.
  public Running start(String... arguments) {
    var line = new ArrayList<>(List.of("etcdctl", "--endpoints=" + address));
    // A busy machine can exceed the defaults, 2 s and 5 s.
    line.addAll(List.of("--dial-timeout=25s", "--command-timeout=25s"));
    line.addAll(List.of(arguments));
    var builder = new ProcessBuilder(line).redirectErrorStream(true);
    builder.environment().put("ETCDCTL_API", "3");
    try {
      var process = builder.start();
      ProcessReaper.watch(process);
      return new Running(process);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// A running command.
  public static final class Running implements AutoCloseable {
    private final Process process;
    private final StringBuilder output = new StringBuilder();
    private final Thread reader;

    private Running(Process process) {
      this.process = process;
      this.reader = Thread.ofVirtual().start(this::read);
    }

    private void read() {
      try (var in = process.inputReader(UTF_8)) {
        for (int next = in.read(); next >= 0; next = in.read()) {
          synchronized (output) {
            output.append((char) next);
          }
        }
      } catch (IOException _) {
        // It was killed.
      }
    }

    /// The output so far.
    public String output() {
      synchronized (output) {
        return output.toString();
      }
    }

    /// Waits until the output contains `text`.
    public void awaitOutput(String text) {
      RealCluster.awaiting("'" + text + "' from etcdctl").until(() -> output().contains(text));
    }

    /// Writes to standard input and closes it.
    public void writeAndCloseInput(String text) {
      try (var out = process.outputWriter(UTF_8)) {
        out.write(text);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /// Writes to standard input and leaves it open.
    public void send(String text) {
      try {
        var out = process.outputWriter(UTF_8);
        out.write(text);
        out.flush();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /// Sends SIGTERM and waits for the exit.
    public void interrupt() {
      process.destroy();
      awaitExit();
    }

    int awaitExit() {
      try {
        if (!process.waitFor(SECONDS_PER_COMMAND, TimeUnit.SECONDS)) {
          throw new AssertionError("etcdctl did not exit; its output: " + output());
        }
        reader.join();
        return process.exitValue();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while etcdctl runs", e);
      }
    }

    @Override
    public void close() {
      process.destroyForcibly();
      awaitExit();
    }
  }
}
