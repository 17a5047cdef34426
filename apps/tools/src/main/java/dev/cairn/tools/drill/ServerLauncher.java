package dev.cairn.tools.drill;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Starts and stops the `cairn pd` and `cairn store` processes of a drill.
public interface ServerLauncher {
  /// Starts a process whose output is appended to `log`.
  ///
  /// @param arguments the command line after `cairn`
  /// @param environment additional environment variables
  Process start(
      Path log, List<String> jvmOptions, List<String> arguments, Map<String, String> environment)
      throws IOException;

  /// Stops a process gracefully, or by force after a timeout, and waits until it has exited.
  void stop(Process process);
}
