package dev.cairn.it.cluster;

import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;

/// A `cairn` command that runs on a thread of this JVM until it exits or is stopped.
public final class BackgroundCommand {
  private final List<String> line;
  private final StringWriter output = new StringWriter();
  private final Thread thread;
  private volatile int code = -1;

  private BackgroundCommand(List<String> line) {
    this.line = line;
    var writer = new PrintWriter(output, true);
    var console = new Console(writer, writer);
    this.thread =
        Thread.ofPlatform()
            .name(line.getFirst())
            .daemon()
            .uncaughtExceptionHandler((_, thrown) -> thrown.printStackTrace(writer))
            .unstarted(() -> code = Main.run(console, line.toArray(String[]::new)));
  }

  public static BackgroundCommand start(List<String> line) {
    var command = new BackgroundCommand(line);
    command.thread.start();
    return command;
  }

  /// Empty while it runs. The code is -1 if it has thrown.
  public Optional<Command> result() {
    return thread.isAlive()
        ? Optional.empty()
        : Optional.of(new Command(line, code, output.toString()));
  }

  /// Interrupts it in whatever it does.
  public void stop() {
    RealCluster.awaiting("cairn " + line.getFirst() + " stops")
        .until(() -> {
          thread.interrupt();
          return !thread.isAlive();
        });
  }
}
