package dev.cairn.it.failover;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.DiskFaults;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// A store with the real launcher, under the supervisor of `cairn cluster`.
@EnabledOnOs(OS.LINUX)
final class WatchdogIT {
  private static final String CONTROL =
      "../../apps/cluster/src/main/resources/dev/cairn/cluster/ssh/control.sh";

  private final String statusAddress = RealCluster.freeAddress();
  @TempDir private Path root;

  @Test
  void aHungDiskKillsNoStoreAndAFreezeRestartsIt() throws IOException {
    assumeTrue(ExternalProgram.isInstalled("cc"), "cc is not installed");
    try (var cluster = RealCluster.withStores(0).replicas(1).inProcess().start()) {
      install(cluster.pdAddresses());
      var line = new ProcessBuilder("bash", root.resolve("control").toString(), "supervise");
      try (var supervisor = ExternalProgram.start(line.directory(file("").toFile()))) {
        try {
          surviveAHungDisk(cluster);
          restartAfterAFreeze();
        } finally {
          Files.delete(file("enabled"));
          ProcessHandle.of(supervisor.pid())
              .ifPresent(own -> own.descendants().forEach(ProcessHandle::destroyForcibly));
        }
      }
    }
  }

  /// The log file hangs too. The check `raft-log` fails after twice the watchdog's timeout.
  private void surviveAHungDisk(RealCluster cluster) throws IOException {
    awaitWatchdog();
    cluster.cairn("raw", "put", "key", "value", "--timeout=60").assertSuccess();
    awaitStatus("/ready/raft-log", 200);
    var pid = pid();
    var flag = Files.writeString(root.resolve("stall"), "all");
    assertThat(cluster.cairn("raw", "put", "blocked", "value", "--timeout=2").code()).isNotZero();
    awaitStatus("/ready/raft-log", 503);
    Files.delete(flag);
    awaitStatus("/ready/raft-log", 200);
    assertThat(pid()).isEqualTo(pid);
  }

  private void restartAfterAFreeze() throws IOException {
    var pid = pid();

    Command.run(List.of("kill", "-STOP", pid), "").assertSuccess();

    RealCluster.awaiting("a restart").until(() -> !pid().equals(pid));
    assertThat(file("output.log.1")).content().contains("process " + pid, "frozen", "was killed");
  }

  private void awaitWatchdog() {
    RealCluster.awaiting("the watchdog")
        .untilAsserted(
            () -> assertThat(file("server.log")).content().contains("the watchdog is on"));
  }

  private void awaitStatus(String path, int status) {
    RealCluster.awaiting(status + " from " + path)
        .until(() -> Http.get("http://" + statusAddress + path).status() == status);
  }

  private String pid() throws IOException {
    return Files.readString(file("pid")).strip();
  }

  private Path file(String name) {
    return root.resolve("servers/s").resolve(name);
  }

  private void install(String pd) throws IOException {
    Files.copy(Path.of(CONTROL), root.resolve("control"));
    var lib = Files.createDirectories(root.resolve("releases/r/lib"));
    Files.copy(Path.of("../../cairn"), lib.resolveSibling("cairn"), COPY_ATTRIBUTES);
    Files.createDirectories(file("revisions/1"));
    Files.writeString(file("revisions/1/release"), "r");
    Files.writeString(
        file("revisions/1/config.toml"),
        """
        memory-usage-limit = "1GiB"
        server = { addr = "%s", status-addr = "%s" }
        storage.reserve-space = "0B"
        log.file.filename = "server.log"
        """
            .formatted(RealCluster.freeAddress(), statusAddress));
    Files.writeString(
        file("revisions/1/environment"),
        """
        export JAVA_HOME='%s' CAIRN_CLASS_PATH='%s' CAIRN_AOT=off
        export CAIRN_JAVA_OPTS='-XX:TieredStopAtLevel=1 -Dcairn.warmUpMillis=0'
        export LD_PRELOAD='%s' STALL_FLAG='%s' STALL_DIR='%s'
        """
            .formatted(
                System.getProperty("java.home"),
                CairnProcess.classPath(),
                DiskFaults.compile(root),
                root.resolve("stall"),
                file("").toRealPath()));
    Files.writeString(file("revision"), "revisions/1");
    Files.writeString(file("pd-flag"), "--pd=" + pd);
    Files.writeString(file("identity"), "STORE s host:1 2  data");
    Files.createFile(file("enabled"));
  }
}
