package dev.cairn.benchmarks.regions;

import static dev.cairn.benchmarks.harness.Commands.jvm;

import dev.cairn.benchmarks.harness.Benchmark;
import dev.cairn.benchmarks.harness.Endpoint;
import dev.cairn.benchmarks.harness.Libraries;
import dev.cairn.benchmarks.harness.Usage;
import dev.cairn.benchmarks.harness.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The counterpart of [ManyRegionsBenchmark]: three Ratis servers that are all in every group.
@Command(
    name = "ratis-groups",
    description = "CPU, memory and threads with idle Raft groups on Apache Ratis.")
public final class RatisBenchmark extends Benchmark {
  private static final String MAIN =
      "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn dev.cairn.benchmarks.ratis.RatisGroups";

  @Option(names = "--groups", converter = Positive.class, description = "Number of Raft groups.")
  private int groups = 1000;

  @Option(
      names = "--seconds",
      converter = Positive.class,
      description = "Length of a measurement, and of the pause before it.")
  private int seconds = 60;

  @Override
  protected void run() throws IOException, InterruptedException {
    var classPath = Libraries.classPath("ratis");
    var peers = "1=%s,2=%s,3=%s".formatted(Endpoint.free(), Endpoint.free(), Endpoint.free());
    try (var workspace = new Workspace()) {
      for (int id = 1; id <= 3; id++) {
        var arguments =
            "-Xmx3g -XX:+ExitOnOutOfMemoryError %s serve %d server%d %s"
                .formatted(MAIN, id, id, peers);
        workspace.startServer("server" + id, jvm(classPath, arguments), Map.of());
      }
      for (var server : workspace.servers()) {
        server.awaitReady(
            () -> Files.exists(workspace.directory().resolve(server.name() + ".ready")));
      }
      System.out.print(
          workspace.run(jvm(classPath, "-Xmx512m %s groups %d %s".formatted(MAIN, groups, peers))));
      // Lets Ratis's startup threads exit.
      sleepSeconds(seconds);
      System.out.printf(
          "%d groups on Ratis, after %d s without load, Java %s:%n",
          groups, seconds, Runtime.version());
      Usage.printOver(seconds, workspace.servers());
    }
  }
}
