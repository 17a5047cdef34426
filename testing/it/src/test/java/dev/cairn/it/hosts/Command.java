package dev.cairn.it.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/// The result of a short system command, such as `ip` or `nft`.
///
/// @param output standard output and standard error
record Command(List<String> line, int code, String output) {
  /// Runs the command with this standard input, and waits for its exit.
  static Command run(List<String> line, String input) {
    try {
      var process = new ProcessBuilder(line).redirectErrorStream(true).start();
      try (var stdin = process.getOutputStream()) {
        stdin.write(input.getBytes(UTF_8));
      }
      var output = new String(process.getInputStream().readAllBytes(), UTF_8);
      return new Command(line, process.waitFor(), output);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while running " + line, e);
    }
  }

  /// Runs a command line whose arguments contain no spaces.
  static Command run(String line) {
    return run(List.of(line.split(" ")), "");
  }

  /// The output of a command that must have succeeded.
  String checkedOutput() {
    if (code != 0) {
      throw new AssertionError(String.join(" ", line) + " exited with " + code + ": " + output);
    }
    return output;
  }
}
