package dev.cairn.tools.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.env.Interrupts;
import dev.cairn.base.env.PrivateFiles;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A restartable child process. The output of all its runs is appended to one log file. A subclass
/// says how to launch it. Failures are [CairnException]s that name the process. Thread-safe.
public abstract class ChildProcess implements AutoCloseable {
  private static final Duration KILL_TIMEOUT = Duration.ofMinutes(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final long TAIL_BYTES = 64L << 10;
  private static final int FAILURE_LINES = 60;

  private final String name;
  private final Path log;
  private volatile @Nullable Process process;

  /// Describes the process without starting it.
  protected ChildProcess(String name, Path log) {
    this.name = name;
    this.log = log;
  }

  /// Starts one run, whose output goes to the log.
  protected abstract Process launch() throws IOException;

  /// Starts `builder` without input, and with its output appended to the log.
  protected final Process startLogged(ProcessBuilder builder) throws IOException {
    PrivateFiles.prepare(log);
    return builder
        .redirectErrorStream(true)
        .redirectInput(new File("/dev/null"))
        .redirectOutput(Redirect.appendTo(log.toFile()))
        .start();
  }

  public final String name() {
    return name;
  }

  public final Path log() {
    return log;
  }

  /// Starts the process, which must not be running.
  public final synchronized void start() {
    if (isAlive()) {
      throw new IllegalStateException(name + " is alive already");
    }
    try {
      process = launch();
    } catch (IOException e) {
      throw failure("failed to start: " + e.getMessage(), e);
    }
  }

  /// Polls `probe`, such as a request to `/ready`. Throws if the process exits first.
  public final void awaitReady(Duration timeout, BooleanSupplier probe) {
    long startNanos = System.nanoTime();
    while (!probe.getAsBoolean()) {
      if (exitsWithin(POLL_INTERVAL)) {
        throw failureWithLog("exited with code " + running().exitValue() + " before it was ready");
      }
      if (System.nanoTime() - startNanos > timeout.toNanos()) {
        throw failureWithLog("is not ready after " + timeout.toSeconds() + " s");
      }
    }
  }

  public final boolean isAlive() {
    var current = process;
    return current != null && current.isAlive();
  }

  /// Whether the process was started and has exited.
  public final boolean hasExited() {
    var current = process;
    return current != null && !current.isAlive();
  }

  public final long pid() {
    return running().pid();
  }

  /// Sends SIGKILL without waiting.
  public final void sendKill() {
    running().destroyForcibly();
  }

  /// Sends SIGKILL and waits for the exit.
  public final void kill() {
    sendKill();
    awaitExit(KILL_TIMEOUT);
  }

  /// Sends SIGTERM, waits for the exit and returns the exit code.
  public final int stop(Duration timeout) {
    running().destroy();
    return awaitExit(timeout);
  }

  /// Sends SIGSTOP. Connections stay open.
  public final void pause() {
    signal("STOP");
  }

  /// Sends SIGCONT.
  public final void resume() {
    signal("CONT");
  }

  private void signal(String signal) {
    try {
      var kill = new ProcessBuilder("kill", "-" + signal, Long.toString(pid())).inheritIO();
      if (kill.start().onExit().join().exitValue() != 0) {
        throw failure("did not get SIG" + signal + ": 'kill' failed", null);
      }
    } catch (IOException e) {
      throw failure("did not get SIG" + signal + ": cannot run 'kill'", e);
    }
  }

  /// Waits for the exit and returns the exit code.
  public final int awaitExit(Duration timeout) {
    if (!exitsWithin(timeout)) {
      throw failureWithLog("is alive after " + timeout.toSeconds() + " s");
    }
    return running().exitValue();
  }

  /// Waits for the exit and returns whether it came in time.
  public final boolean exitsWithin(Duration timeout) {
    try {
      return running().waitFor(timeout);
    } catch (InterruptedException e) {
      throw Interrupts.failure("interrupted while waiting for " + name, e);
    }
  }

  /// The output of all runs so far.
  public final String output() {
    return lastBytes(Integer.MAX_VALUE);
  }

  /// The last lines of the output.
  public final String logTail(int lines) {
    var all = lastBytes(TAIL_BYTES).lines().toList();
    return String.join("\n", all.subList(Math.max(0, all.size() - lines), all.size()));
  }

  private String lastBytes(long limit) {
    if (!Files.exists(log)) {
      return "";
    }
    try (var file = new RandomAccessFile(log.toFile(), "r")) {
      long length = file.length();
      var bytes = new byte[(int) Math.min(limit, length)];
      file.seek(length - bytes.length);
      file.readFully(bytes);
      return new String(bytes, UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Kills the process if it is running.
  @Override
  public void close() {
    if (isAlive()) {
      kill();
    }
  }

  /// The latest run, which may have ended.
  protected final Process running() {
    var current = process;
    if (current == null) {
      throw new IllegalStateException(name + " was never started");
    }
    return current;
  }

  /// An error that says `what` about this process, followed by the end of its log.
  public final CairnException failureWithLog(String what) {
    return failure(what + "\n" + logTail(FAILURE_LINES), null);
  }

  private CairnException failure(String what, @Nullable Throwable cause) {
    return new CairnException(ErrorCode.REQUEST_FAILED, name + " " + what, cause);
  }
}
