package dev.cairn.cli.aot;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.Main;
import dev.cairn.cli.server.StoreJvmOptions;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Runs client commands in one JVM, which records the classes that they load.
public final class TrainingCommands {
  /// The commands for each cache. A JVM loads all classes of its cache, so `raw` and `txn`, which
  /// scripts call most often, have a small one of their own.
  static final Map<String, List<String>> BY_CACHE =
      Map.of(
          "kv",
              List.of(
                  "raw put a 1",
                  "raw get a",
                  "raw scan --prefix a",
                  "raw delete a",
                  "txn put u 1",
                  "txn get u",
                  "txn scan --prefix u"),
          "cairn", List.of("raw put a 1", "txn put u 1", "ctl store", "ctl region"));

  private TrainingCommands() {}

  /// Takes the name of the cache and PD's address, and runs in the training's directory.
  public static void main(String[] arguments) {
    var cluster = new TrainingCluster(arguments[1], Path.of(""));
    Objects.requireNonNull(BY_CACHE.get(arguments[0])).forEach(command -> run(cluster, command));
    if (arguments[0].equals("cairn")) {
      StoreJvmOptions.main(new String[0]);
    }
    Main.main(new String[] {"raw", "--help"});
  }

  /// Runs a command whose arguments are separated by spaces, and throws if it fails.
  static void run(TrainingCluster cluster, String command) {
    var output = new StringWriter();
    var console = new Console(new PrintWriter(output), new PrintWriter(output));
    var arguments = new ArrayList<>(List.of((command + " --timeout 60").split(" ", -1)));
    arguments.addAll(cluster.arguments());
    if (Main.run(console, arguments.toArray(String[]::new)) != Exit.OK) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, "'" + command + "' failed: " + output);
    }
  }
}
