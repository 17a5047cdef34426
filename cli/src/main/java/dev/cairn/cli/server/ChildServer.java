package dev.cairn.cli.server;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// `cairn pd` and `cairn store` as children of this process, with its JVM's options. They end when
/// this process does, however it ends: their standard input breaks.
///
/// What Java has prepared for a process lies in a file for each command, `store.aot` (see `cairn
/// optimize`): a child reads, or writes, its own.
public final class ChildServer {
  private static final String MAIN_CLASS = "dev.cairn.cli.Main";
  private static final String WRITES_PREPARED = "-XX:AOTCacheOutput=";
  private static final long STOP_SECONDS_MAX = 15;
  private static final long WRITE_SECONDS_MAX = 120;

  private ChildServer() {}

  /// Starts one; what it writes is appended to `log`.
  ///
  /// @param options more of them for its JVM
  /// @param arguments what follows `cairn`
  public static Process start(Path log, List<String> options, List<String> arguments)
      throws IOException {
    return start(log, options, arguments, Map.of());
  }

  /// The same with additional environment variables.
  public static Process start(
      Path log, List<String> options, List<String> arguments, Map<String, String> environment)
      throws IOException {
    // RocksDB unpacks its library there, and who is killed leaves it behind: beside the logs, it
    // goes with them.
    var unpacked = log.resolveSibling("unpacked").toAbsolutePath();
    Files.createDirectories(unpacked);
    var line = new ArrayList<String>();
    line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    var prepared = arguments.getFirst() + ".aot";
    for (var option : ownOptions()) {
      line.add(option.replaceFirst("^(-XX:AOTCache.*/)[^/]+$", "$1" + prepared));
    }
    line.add("-Djava.io.tmpdir=" + unpacked);
    line.addAll(options);
    line.addAll(List.of("-cp", System.getProperty("java.class.path"), MAIN_CLASS));
    line.addAll(arguments);
    line.add("--end-with-parent");
    var child = new ProcessBuilder(line);
    child.environment().putAll(environment);
    return child
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  private static List<String> ownOptions() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments();
  }

  /// Ends one gracefully, or after a while by force; returns when it has ended.
  public static void end(Process child) {
    child.destroy();
    boolean writes = ownOptions().stream().anyMatch(option -> option.startsWith(WRITES_PREPARED));
    try {
      if (!child.waitFor(writes ? WRITE_SECONDS_MAX : STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
        child.destroyForcibly().waitFor();
      }
    } catch (InterruptedException _) {
      child.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
