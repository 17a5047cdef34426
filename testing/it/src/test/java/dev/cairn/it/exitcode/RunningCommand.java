package dev.cairn.it.exitcode;

import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.RealCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/// A `cairn` command on a thread of this JVM, which can be interrupted.
final class RunningCommand {
  private final List<String> arguments;
  private final StringWriter output = new StringWriter();
  private final Thread thread;
  private volatile int code = -1;

  RunningCommand(List<String> arguments) {
    this.arguments = arguments;
    var writer = new PrintWriter(output, true);
    thread =
        Thread.ofPlatform()
            .daemon()
            .start(() ->
                code = Main.run(new Console(writer, writer), arguments.toArray(String[]::new)));
  }

  boolean endsWithin(Duration time) {
    try {
      return thread.join(time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for " + arguments, e);
    }
  }

  Command interrupt() {
    thread.interrupt();
    return result();
  }

  /// Waits for the end, and fails if it does not come.
  Command result() {
    if (!endsWithin(RealCluster.DEADLINE)) {
      var stack = Arrays.toString(thread.getStackTrace());
      thread.interrupt();
      throw new AssertionError("it does not end: " + output + "\n" + stack);
    }
    return new Command(arguments, code, output.toString());
  }
}
