package dev.cairn.tools.drill;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A PD or store process of a drill's own cluster. Thread-safe.
final class ServerProcess {
  private final ServerLauncher launcher;
  private final String name;
  private final String address;
  private final Path log;
  private final List<String> options;
  private final List<String> arguments;
  private final Map<String, String> environment;
  private @Nullable Process process;
  private boolean destroyed;

  /// Describes a server without starting it.
  ///
  /// @param address its client address
  /// @param options JVM options
  /// @param arguments the command line after `cairn`
  ServerProcess(
      ServerLauncher launcher,
      String name,
      String address,
      Path log,
      List<String> options,
      List<String> arguments,
      Map<String, String> environment) {
    this.environment = Map.copyOf(environment);
    this.launcher = launcher;
    this.name = name;
    this.address = address;
    this.log = log;
    this.options = List.copyOf(options);
    this.arguments = List.copyOf(arguments);
  }

  String address() {
    return address;
  }

  /// "store-2 at 127.0.0.1:20161".
  @Override
  public String toString() {
    return name + " at " + address;
  }

  /// Starts the process unless it is running.
  synchronized void start() {
    if (destroyed) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, "the drill is being stopped");
    }
    if (process != null && process.isAlive()) {
      return;
    }
    try {
      process = launcher.start(log, options, arguments, environment);
    } catch (IOException failed) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, name + " failed to start: " + failed.getMessage(), failed);
    }
  }

  synchronized boolean isAlive() {
    return process != null && process.isAlive();
  }

  /// Whether the process was started and has exited.
  synchronized boolean hasExited() {
    return process != null && !process.isAlive();
  }

  /// Sends SIGKILL and waits for the exit.
  void kill() {
    await(running().destroyForcibly());
  }

  /// Sends SIGTERM and waits for the exit.
  void stop() {
    launcher.stop(running());
  }

  /// Sends SIGSTOP; connections stay open.
  void pause() {
    signal("STOP");
  }

  /// Sends SIGCONT.
  void resume() {
    signal("CONT");
  }

  /// Kills the process and prevents restarts.
  synchronized void destroy() {
    destroyed = true;
    if (process != null) {
      await(process.destroyForcibly());
    }
  }

  private synchronized Process running() {
    if (process == null) {
      throw new IllegalStateException(name + " was never started");
    }
    return process;
  }

  private void signal(String signal) {
    try {
      var pid = Long.toString(running().pid());
      if (new ProcessBuilder("kill", "-" + signal, pid).inheritIO().start().waitFor() != 0) {
        throw new CairnException(
            ErrorCode.REQUEST_FAILED, "'kill -" + signal + "' of " + name + " failed");
      }
    } catch (IOException failed) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "cannot run 'kill' to signal " + name, failed);
    } catch (InterruptedException interrupted) {
      throw interrupted(interrupted);
    }
  }

  private static void await(Process dying) {
    try {
      dying.waitFor();
    } catch (InterruptedException interrupted) {
      throw interrupted(interrupted);
    }
  }

  private static CairnException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new CairnException(ErrorCode.REQUEST_FAILED, "interrupted", cause);
  }
}
