package dev.cairn.it.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.RealCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A simulator seed produces the same run in different JVMs.
@Tag("soak")
final class SimulatorIT {
  private static final List<String> JVM_OPTIONS =
      List.of("-Xmx1g", "--add-opens=java.base/java.lang=ALL-UNNAMED");

  @TempDir Path home;

  @Test
  void twoJvmsWriteIdenticalTraces() {
    var first = run("first", List.of());
    var second = run("second", List.of("-XX:TieredStopAtLevel=4", "-Xmx512m"));
    assertThat(hash(second)).isNotEmpty().isEqualTo(hash(first));
    assertThat(home.resolve("second.trace")).hasSameBinaryContentAs(home.resolve("first.trace"));
    assertThat(home.resolve("first.trace")).isNotEmptyFile();
  }

  private String run(String name, List<String> more) {
    var options = new ArrayList<>(JVM_OPTIONS);
    options.addAll(more);
    var trace = home.resolve(name + ".trace").toString();
    var process =
        new CairnProcess(
            name,
            home.resolve(name + ".log"),
            options,
            List.of("sim", "--seed", "42", "--trace", trace));
    process.start();
    assertThat(process.awaitExit(RealCluster.DEADLINE)).as(process::output).isZero();
    assertThat(Files.exists(Path.of(trace))).isTrue();
    return process.output();
  }

  private static List<String> hash(String output) {
    return output.lines().filter(line -> line.startsWith("trace hash ")).toList();
  }
}
