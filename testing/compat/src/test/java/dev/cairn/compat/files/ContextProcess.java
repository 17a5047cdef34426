package dev.cairn.compat.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.cli.Main;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Runs `cairn context` in its own JVM, since only the environment can name its file.
final class ContextProcess {
  private ContextProcess() {}

  /// Returns the output. Throws [IllegalStateException] with it if the command fails.
  static String run(Path file, String... flags) throws IOException, InterruptedException {
    var builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            Main.class.getName(),
            "context");
    builder.command().addAll(List.of(flags));
    builder.environment().put("CAIRN_CONTEXT", file.toString());
    var process = builder.redirectErrorStream(true).start();
    var output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IllegalStateException("cairn context failed: " + output);
    }
    return output;
  }
}
