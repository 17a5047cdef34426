package dev.cairn.cli.drill;

import dev.cairn.base.config.DurationText;
import dev.cairn.tools.drill.DiskDrillConfig;
import dev.cairn.tools.drill.DrillKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of the `io-hang` and `slow-disk` drills.
final class DiskDrillOptions {
  private static final Duration PHASE_MIN = Duration.ofSeconds(5);
  private static final Duration PHASE_MAX = Duration.ofHours(1);

  @Option(names = "--workload", paramLabel = "raw|tpcc", description = "Load to run. Default: raw.")
  DiskDrillConfig.WorkloadType workload = DiskDrillConfig.WorkloadType.RAW;

  @Option(
      names = "--pending-conf-change",
      description =
          "Start moving a replica off the store just after its disk fails. Uses at least 4 stores.")
  boolean pendingConfChange;

  @Option(
      names = "--warm-up",
      paramLabel = "TIME",
      description = "Time under load before the fault. Default: 30s.")
  String warmUp = "30s";

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description = "Length of the fault. Default: 30s.")
  String duration = "30s";

  @Option(
      names = "--delay",
      paramLabel = "TIME",
      description = "Time that slow-disk adds to each sync. Default: 200ms.")
  String delay = "200ms";

  @Option(
      names = "--svg",
      paramLabel = "FILE",
      description = "Where to write the chart. Default: DRILL.svg.")
  @Nullable Path svg;

  @Option(
      names = "--preload",
      paramLabel = "LIBRARY",
      description =
          "Inject the fault below the JVM with this build of deploy/drill/stall.c (Linux).")
  @Nullable Path preload;

  /// Throws [IllegalArgumentException] for an invalid option, before anything is started.
  void validate(DrillKind kind) {
    var _ = warmUpSeconds();
    var _ = faultSeconds();
    var _ = syncDelay();
    var library = preload;
    if (library != null && !Files.isRegularFile(library)) {
      throw new IllegalArgumentException("--preload: no such file: " + library);
    }
    var chart = chartFile(kind).toAbsolutePath();
    var directory = chart.getParent();
    if (directory == null
        || !Files.isDirectory(directory)
        || !Files.isWritable(directory)
        || Files.isDirectory(chart)) {
      throw new IllegalArgumentException("--svg: cannot write " + chart);
    }
  }

  DiskDrillConfig toConfig() {
    return new DiskDrillConfig(
        workload, pendingConfChange, warmUpSeconds(), faultSeconds(), syncDelay(), preload);
  }

  private int warmUpSeconds() {
    return (int) parse("--warm-up", warmUp, PHASE_MIN, PHASE_MAX).toSeconds();
  }

  private int faultSeconds() {
    return (int) parse("--duration", duration, PHASE_MIN, PHASE_MAX).toSeconds();
  }

  private Duration syncDelay() {
    return parse("--delay", delay, Duration.ofMillis(1), Duration.ofSeconds(10));
  }

  Path chartFile(DrillKind kind) {
    return svg == null ? Path.of(kind.label() + ".svg") : svg;
  }

  private static Duration parse(String option, String text, Duration min, Duration max) {
    Duration value;
    try {
      value = DurationText.parse(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(option + ": " + e.getMessage(), e);
    }
    if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          "%s must be between %s and %s"
              .formatted(option, DurationText.of(min), DurationText.of(max)));
    }
    return value;
  }
}
