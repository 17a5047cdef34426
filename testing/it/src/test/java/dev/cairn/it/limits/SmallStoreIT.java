package dev.cairn.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.cairn.base.config.ByteSize;
import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.server.memory.JvmMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;

/// A store limited to 1 GiB stays alive and below the limit under overload: it rejects what does
/// not fit, and serves again afterwards.
@Tag("soak")
final class SmallStoreIT {
  private static final long LIMIT_KIB = 1L << 20;
  private static final Path PROC = Path.of("/proc");
  private static final Duration LOAD_TIMEOUT = Duration.ofMinutes(5);

  @Test
  void aStoreWithOneGibibyteStaysBelowItUnderAnyLoad(TestReporter reporter) throws IOException {
    assumeTrue(Files.isDirectory(PROC), "no /proc to read a process's peak memory from");
    try (var cluster = RealCluster.withStores(0).start()) {
      // The JVM options that the launcher derives from this limit.
      var memory = JvmMemory.of(ByteSize.ofMib(1024));
      var options = new ArrayList<>(memory.options());
      options.addAll(memory.serialCollectorOptions());
      options.add("-XX:+UseTransparentHugePages");
      try (var process = cluster.newStore("store", "--set=memory-usage-limit=1GiB").process()) {
        process.useJvmOptions(options);
        process.start();
        var view = cluster.pdView();
        RealCluster.awaiting("a leader")
            .until(() ->
                view.regions().stream().anyMatch(region -> region.getLeader().getStoreId() != 0));

        assertThat(load(cluster, "small", "--callers=256")).isZero();
        load(
            cluster,
            "large",
            "--callers=200",
            "--connections=20",
            "--value-size=1048576",
            "--keys=200");
        load(
            cluster,
            "large-gets",
            "--callers=300",
            "--connections=50",
            "--gets=100",
            "--value-size=1048576",
            "--keys=200");

        assertThat(load(cluster, "small-again", "--callers=256")).as("served again").isZero();
        assertThat(process.isAlive()).as(process.logTail(60)).isTrue();
        long peak = peakKib(process);
        reporter.publishEntry("highest VmRSS", peak / 1024 + " MiB");
        assertThat(peak).isLessThan(LIMIT_KIB);
      }
    }
  }

  private static int load(RealCluster cluster, String name, String... more) {
    var arguments =
        new ArrayList<>(List.of("bench", "raw", "--pd", cluster.pdAddresses(), "--quiet"));
    arguments.addAll(List.of("--warm-up=1s", "--duration=8s"));
    arguments.addAll(List.of(more));
    var log = cluster.home().resolve(name + ".log");
    try (var bench = new CairnProcess(name, log, List.of("-Xmx1g"), arguments)) {
      bench.start();
      return bench.awaitExit(LOAD_TIMEOUT);
    }
  }

  /// The peak resident set size.
  private static long peakKib(CairnProcess process) throws IOException {
    return Files.readAllLines(PROC.resolve(process.pid() + "/status")).stream()
        .filter(line -> line.startsWith("VmHWM:"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
        .findFirst()
        .orElseThrow();
  }
}
