package dev.cairn.cli.server;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.SystemMemory;
import dev.cairn.base.error.CairnException;
import dev.cairn.cli.terminal.Console;
import dev.cairn.server.memory.JvmMemory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Computes a store's JVM memory options from its command line and configuration file.
///
/// The launcher runs this in a JVM of its own before every start of a store. To be quick, it looks
/// only for `memory-usage-limit`, without picocli or the configuration records. It reports no
/// errors: with invalid input it uses the default limit, and the store then reports the error.
public final class StoreJvmOptions {
  private static final String KEY = "memory-usage-limit";
  private static final ByteSize UNSET = ByteSize.ofBytes(0);

  private StoreJvmOptions() {}

  /// Prints two lines for the arguments of `cairn store`: the memory limits, then the serial
  /// collector's options or `concurrent`.
  public static void main(String[] arguments) {
    var memory = of(List.of(arguments), Path.of("/"));
    var console = Console.system();
    console.say(String.join(" ", memory.options()));
    console.say(
        memory.needsConcurrentCollector()
            ? "concurrent"
            : String.join(" ", memory.serialCollectorOptions()));
    console.checkOutput();
  }

  /// `root` holds `proc` and `sys`.
  static JvmMemory of(List<String> arguments, Path root) {
    ByteSize limit;
    try {
      limit = configuredLimit(arguments);
    } catch (CairnException | IllegalArgumentException _) {
      limit = UNSET;
    }
    if (!limit.equals(UNSET)) {
      return JvmMemory.of(limit);
    }
    long totalBytes = Math.min(SystemMemory.read().totalBytes(), CgroupMemory.limit(root));
    return JvmMemory.ofMachine(totalBytes);
  }

  private static ByteSize configuredLimit(List<String> arguments) {
    for (var setting : values(arguments, "--set").reversed()) {
      if (setting.startsWith(KEY + "=")) {
        return ByteSize.parse(setting.substring(KEY.length() + 1));
      }
    }
    var files = new ArrayList<>(values(arguments, "--config"));
    files.addAll(values(arguments, "-C"));
    return files.isEmpty() ? UNSET : limitIn(Path.of(files.getFirst()));
  }

  private static ByteSize limitIn(Path file) {
    // A pipe can be read only once, and the store needs its content.
    if (!Files.isRegularFile(file)) {
      return UNSET;
    }
    var document = (ConfigSource.Document) ConfigSourceBuilder.read(file, "--config").getFirst();
    var value = document.root().get(List.of(KEY));
    return value == null ? UNSET : ByteSize.parse(value.toString());
  }

  /// The values given as `FLAG VALUE`, `FLAG=VALUE` or, for a short flag, `FLAGVALUE`.
  private static List<String> values(List<String> arguments, String flag) {
    var values = new ArrayList<String>();
    var previous = "";
    for (var argument : arguments) {
      if (previous.equals(flag)) {
        values.add(argument);
      } else if (argument.startsWith(flag + "=")) {
        values.add(argument.substring(flag.length() + 1));
      } else if (!flag.startsWith("--") && argument.startsWith(flag) && !argument.equals(flag)) {
        values.add(argument.substring(flag.length()));
      }
      previous = argument;
    }
    return values;
  }
}
