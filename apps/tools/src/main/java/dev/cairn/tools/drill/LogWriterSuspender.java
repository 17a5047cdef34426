package dev.cairn.tools.drill;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Simulates a hung disk by suspending a server's log writer thread through the debugger interface,
/// so the server needs no support for it. Not thread-safe.
final class LogWriterSuspender {
  private static final String CONNECTOR = "com.sun.jdi.SocketAttach";
  private static final String LOG_THREAD_SUFFIX = "-log";

  private final int port;
  private @Nullable VirtualMachine attached;

  /// @param port the server's debugger port
  LogWriterSuspender(int port) {
    this.port = port;
  }

  /// The JVM options that let a local debugger attach.
  List<String> jvmOptions() {
    return List.of(
        "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:" + port);
  }

  void suspend() {
    var connector =
        Bootstrap.virtualMachineManager().attachingConnectors().stream()
            .filter(entry -> entry.name().equals(CONNECTOR))
            .findFirst()
            .orElseThrow();
    var arguments = connector.defaultArguments();
    var where = Map.of("hostname", "127.0.0.1", "port", Integer.toString(port));
    where.forEach((name, value) -> Objects.requireNonNull(arguments.get(name)).setValue(value));
    try {
      var machine = connector.attach(arguments);
      attached = machine;
      machine.allThreads().stream()
          .filter(thread -> thread.name().endsWith(LOG_THREAD_SUFFIX))
          .findFirst()
          .orElseThrow()
          .suspend();
    } catch (IOException | IllegalConnectorArgumentsException failed) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "cannot suspend the log writer thread", failed);
    }
  }

  /// Resumes the thread.
  void resume() {
    if (attached != null) {
      attached.dispose();
      attached = null;
    }
  }
}
