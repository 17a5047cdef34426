package dev.cairn.tools.drill;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.tools.process.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A PD or store process of a drill's own cluster. Thread-safe.
final class ServerProcess extends ChildProcess {
  private final ServerLauncher launcher;
  private final String address;
  private final List<String> options;
  private final List<String> arguments;
  private final Map<String, String> environment;
  private volatile boolean closed;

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
    super(name, log);
    this.environment = Map.copyOf(environment);
    this.launcher = launcher;
    this.address = address;
    this.options = List.copyOf(options);
    this.arguments = List.copyOf(arguments);
  }

  String address() {
    return address;
  }

  /// "store-2 at 127.0.0.1:20161".
  @Override
  public String toString() {
    return name() + " at " + address;
  }

  @Override
  protected Process launch() throws IOException {
    if (closed) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, "the drill is being stopped");
    }
    return launcher.start(log(), options, arguments, environment);
  }

  /// Stops the server gracefully and starts it again.
  void restart() {
    launcher.stop(running());
    start();
  }

  /// Kills the process and prevents restarts.
  @Override
  public synchronized void close() {
    closed = true;
    super.close();
  }
}
