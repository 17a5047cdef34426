package dev.cairn.cli.aot;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.Main;
import dev.cairn.cli.server.StoreJvmOptions;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;

/// Runs the common client commands in one JVM, which records the classes that they load.
public final class TrainingCommands {
  private static final List<String> COMMANDS =
      List.of(
          "raw put a 1",
          "raw get a",
          "raw scan --prefix a",
          "raw delete a",
          "txn put u 1",
          "txn get u",
          "txn scan --prefix u",
          "ctl store",
          "ctl region");

  private TrainingCommands() {}

  /// Takes PD's address.
  public static void main(String[] arguments) {
    COMMANDS.forEach(command -> run(arguments[0], command));
    StoreJvmOptions.main(new String[0]);
    Main.main(new String[] {"--help"});
  }

  /// Runs a command whose arguments are separated by spaces, and throws if it fails.
  static void run(String pdAddress, String command) {
    var output = new StringWriter();
    var console = new Console(new PrintWriter(output), new PrintWriter(output));
    if (Main.run(console, (command + " --timeout 60 --pd " + pdAddress).split(" ", -1))
        != Exit.OK) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, "'" + command + "' failed: " + output);
    }
  }
}
