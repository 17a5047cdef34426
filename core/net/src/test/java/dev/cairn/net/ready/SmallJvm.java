package dev.cairn.net.ready;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Runs a main class with a small heap.
public final class SmallJvm {
  public static final String STORE_COLLECTOR =
      "-XX:+UseShenandoahGC -XX:ShenandoahGCMode=generational";
  public static final String PD_COLLECTOR =
      "-XX:+UseShenandoahGC -XX:ShenandoahGCHeuristics=compact";

  private SmallJvm() {}

  /// Returns the lines that it printed. Skips the test if this JDK lacks the collector.
  public static List<String> run(Class<?> main, String collector)
      throws IOException, InterruptedException {
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(collector.split(" ", -1)));
    command.addAll(
        List.of(
            "-Xmx64m",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            main.getName()));
    var process = new ProcessBuilder(command).redirectErrorStream(true).start();
    var said = new String(process.getInputStream().readAllBytes(), UTF_8);
    assumeFalse(said.contains("GC not supported") || said.contains("Unrecognized VM option"), said);
    assertThat(process.waitFor()).as("%s", said).isZero();
    return said.lines().toList();
  }
}
