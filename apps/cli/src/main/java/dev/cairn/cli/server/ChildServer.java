package dev.cairn.cli.server;

import dev.cairn.base.env.PrivateFiles;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Starts `cairn pd` and `cairn store` as child processes with this JVM's options. They exit when
/// this process does, even if it is killed, because their standard input closes.
///
/// Each command has its own AOT cache, such as `store.aot` (see `cli.aot`), which the child uses.
public final class ChildServer {
  private static final String MAIN_CLASS = "dev.cairn.cli.Main";
  private static final long STOP_SECONDS_MAX = 15;

  private ChildServer() {}

  /// Starts a child whose output is appended to `log`.
  ///
  /// @param options additional JVM options
  /// @param arguments the command line after `cairn`
  public static Process start(Path log, List<String> options, List<String> arguments)
      throws IOException {
    return start(log, options, arguments, Map.of());
  }

  /// Starts a child with additional environment variables.
  public static Process start(
      Path log, List<String> options, List<String> arguments, Map<String, String> environment)
      throws IOException {
    // RocksDB unpacks its library into the temporary directory, and a killed process leaves it
    // there. Next to the logs, it is removed with them.
    var unpacked = log.resolveSibling("unpacked").toAbsolutePath();
    PrivateFiles.createDirectories(unpacked);
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    var aotCache = arguments.getFirst() + ".aot";
    for (var option : ownOptions()) {
      command.add(option.replaceFirst("^(-XX:AOTCache.*/)[^/]+$", "$1" + aotCache));
    }
    command.add("-Djava.io.tmpdir=" + unpacked);
    command.addAll(options);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), MAIN_CLASS));
    command.addAll(arguments);
    command.add("--end-with-parent");
    var child = new ProcessBuilder(command);
    child.environment().putAll(environment);
    return child
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(PrivateFiles.prepare(log).toFile()))
        .start();
  }

  private static List<String> ownOptions() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments();
  }

  /// Stops a child gracefully, or by force after a timeout, and waits until it has exited.
  public static void stop(Process child) {
    child.destroy();
    try {
      if (!child.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
        child.destroyForcibly().waitFor();
      }
    } catch (InterruptedException _) {
      child.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
