package dev.cairn.cli.terminal;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;

/// A command's output streams. Thread-safe.
///
/// @param out results
/// @param err progress, warnings and errors
public record Console(PrintWriter out, PrintWriter err) {
  /// The process's own standard streams, in UTF-8.
  @SuppressWarnings("SystemOut") // the one place that owns them
  public static Console system() {
    return new Console(
        new PrintWriter(System.out, true, StandardCharsets.UTF_8),
        new PrintWriter(System.err, true, StandardCharsets.UTF_8));
  }

  /// Whether the process reads from and writes to a terminal.
  @SuppressWarnings("SystemConsoleNull") // since JDK 25 it is null again where there is no terminal
  public static boolean isTerminal() {
    var terminal = System.console();
    return terminal != null && terminal.isTerminal();
  }

  /// Prints one line of results.
  public void say(String line) {
    out.println(line);
    out.flush();
  }

  /// Prints one line of progress, a warning or an error.
  public void note(String line) {
    err.println(line);
    err.flush();
  }
}
