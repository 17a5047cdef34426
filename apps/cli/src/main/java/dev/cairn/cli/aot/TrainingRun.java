package dev.cairn.cli.aot;

import dev.cairn.base.error.CairnException;
import dev.cairn.cli.Main;
import dev.cairn.cli.playground.PlaygroundCommand;
import dev.cairn.cli.server.NativeLibraries;
import dev.cairn.net.port.FreePorts;
import dev.cairn.net.warmup.WarmUp;
import dev.cairn.tools.process.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Runs a cluster under load, and turns what its JVMs record into caches (JEP 483 and 515).
///
/// One store has a JVM of its own, so that `store.aot` holds only a store's classes and profiles.
/// PD and two more stores share a playground, which saves memory and gives `pd.aot` what both PD
/// and playgrounds need. [TrainingCommands] records the caches of all other commands.
final class TrainingRun {
  private static final Duration STEP_TIMEOUT = Duration.ofMinutes(5);
  private static final String MAIN = Main.class.getName();

  /// The profiles of short commands would misguide the JIT compiler in long ones, such as `bench`.
  private static final String WITHOUT_PROFILES = "-XX:-AOTRecordTraining -XX:TieredStopAtLevel=1";

  /// Puts the classes of the warm-up into the caches.
  private static final String WARM_UP = "-D" + WarmUp.PROPERTY + "=3000";

  private static final String STORE_CONFIG =
      """
      memory-usage-limit = "2GiB"
      server.shutdown-wait = "0s"
      storage.reserve-space = "256MiB"
      storage.block-cache.capacity = "128MiB"
      """;

  private final TrainingJvms jvms;
  private final Path work;
  private final int pdPort = FreePorts.next();
  private final String pdAddress = "127.0.0.1:" + pdPort;

  TrainingRun(TrainingJvms jvms, Path work) {
    this.jvms = jvms;
    this.work = work;
  }

  /// Writes the caches and the native libraries into `output`.
  void writeCaches(Path output) throws IOException, InterruptedException {
    for (var command : TrainingCluster.CERTIFICATE_COMMANDS) {
      awaitSuccess(jvms.startWithControlLibraries("cert", MAIN + " " + command));
    }
    Files.writeString(
        work.resolve("store.toml"), STORE_CONFIG + TrainingCluster.securitySettings("ca-path"));
    Files.writeString(work.resolve("pd.toml"), TrainingCluster.securitySettings("cacert-path"));
    recordCluster();
    for (var name : List.of("store", "pd", "kv", "cairn")) {
      var cache = "-XX:AOTCache=" + name + ".aot";
      awaitSuccess(
          jvms.start(
              "create-" + name,
              "-XX:AOTMode=create -XX:AOTConfiguration=" + name + ".aotconf " + cache));
      awaitSuccess(jvms.start("check-" + name, "-XX:AOTMode=on " + cache + " -version"));
      Files.move(work.resolve(name + ".aot"), output.resolve(name + ".aot"));
    }
    NativeLibraries.unpack(output);
  }

  private void recordCluster() throws InterruptedException {
    var playground =
        startServer(
            "pd",
            "playground --stores 2 --tls --pd.config pd.toml --kv.config store.toml --pd-port %s --store-port %s --status-port %s"
                .formatted(pdPort, FreePorts.nextRange(2), FreePorts.nextRange(2)));
    // A response on the port could come from another cluster that has taken it meanwhile.
    playground.awaitReady(
        STEP_TIMEOUT, () -> playground.output().contains(PlaygroundCommand.READY));
    var store =
        startServer(
            "store",
            "store --config store.toml --pd %s --addr 127.0.0.1:%s --status-addr 127.0.0.1:%s"
                .formatted(pdAddress, FreePorts.next(), FreePorts.next()));
    var servers = List.of(store, playground);
    try {
      var cluster = new TrainingCluster(pdAddress, work);
      TrainingRegions.spread(cluster, TrainingLoad.splitKeys());
      TrainingLoad.run(cluster);
      for (var cache : TrainingCommands.BY_CACHE.keySet()) {
        var arguments =
            String.join(" ", WITHOUT_PROFILES, TrainingCommands.class.getName(), cache, pdAddress);
        awaitSuccess(startRecording(cache, arguments));
      }
    } catch (CairnException e) {
      // A server's exit explains more than the failed request does.
      throw servers.stream()
          .filter(ChildProcess::hasExited)
          .findFirst()
          .map(server -> server.failureWithLog("exited"))
          .orElse(e);
    }
    // A JVM writes its recording when it exits.
    servers.forEach(server -> server.stop(STEP_TIMEOUT));
  }

  private ChildProcess startServer(String name, String arguments) {
    return startRecording(
        name, "%s %s %s --data-dir %s --end-with-parent".formatted(WARM_UP, MAIN, arguments, name));
  }

  private ChildProcess startRecording(String name, String arguments) {
    return jvms.start(
        name, "-XX:AOTMode=record -XX:AOTConfiguration=" + name + ".aotconf " + arguments);
  }

  private static void awaitSuccess(ChildProcess jvm) {
    int code = jvm.awaitExit(STEP_TIMEOUT);
    if (code != 0) {
      throw jvm.failureWithLog("exited with code " + code);
    }
  }
}
