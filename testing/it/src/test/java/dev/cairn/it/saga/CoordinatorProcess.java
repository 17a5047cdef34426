package dev.cairn.it.saga;

import dev.cairn.client.CairnClient;
import dev.cairn.it.cluster.ExternalProgram;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A JVM that takes every run to its [KillPoint], each on its own thread, and waits to be killed.
public final class CoordinatorProcess {
  private CoordinatorProcess() {}

  /// Starts the process. At each kill point it stores its fencing token under [#arrivalKey].
  static ExternalProgram start(String pdAddresses, String name) {
    var classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(entry -> !entry.contains("tikv-client-java"))
            .collect(Collectors.joining(File.pathSeparator));
    return ExternalProgram.start(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xmx128m",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-cp",
        classPath,
        CoordinatorProcess.class.getName(),
        pdAddresses,
        name);
  }

  static String arrivalKey(String name, String runId) {
    return "arrived/" + name + "/" + runId;
  }

  /// Takes PD's addresses and the name of this process.
  public static void main(String[] arguments) throws IOException {
    var client = CairnClient.connect(arguments[0]);
    var runs =
        new KillPointRuns(
            client,
            context -> {
              var key = arrivalKey(arguments[1], context.runId());
              client.txn().execute(txn -> txn.put(key, Long.toString(context.fencingToken())));
              new CountDownLatch(1).await();
            });
    for (var point : KillPoint.all()) {
      Thread.ofPlatform().start(() -> runWhenFree(runs, point));
    }
    // The input ends if the test's JVM dies.
    var _ = System.in.readAllBytes();
    Runtime.getRuntime().halt(1);
  }

  /// A run returns unfinished while the lease of the previous process lasts.
  private static void runWhenFree(KillPointRuns runs, KillPoint point) {
    try {
      while (!runs.run(point).isFinished()) {
        Thread.sleep(500);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
