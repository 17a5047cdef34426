package dev.cairn.cli.aot;

import com.sun.management.OperatingSystemMXBean;
import dev.cairn.base.env.SystemMemory;
import dev.cairn.cli.server.CgroupMemory;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;

/// Keeps a training from taking CPU, memory or disk space that the servers need.
final class SpareCapacity {
  private static final Duration CPU_SAMPLE_TIME = Duration.ofSeconds(10);
  private static final double IDLE_CPU_LOAD_MAX = 0.5;
  private static final long MEMORY_BYTES = 2L << 30;
  private static final long DISK_BYTES = 2L << 30;

  /// By default, a store leaves one part in this many of its container's memory unused.
  private static final int UNUSED_MEMORY_SHARE = 4;

  private static final Pattern AVAILABLE = Pattern.compile("MemAvailable: +([0-9]+) kB");

  private SpareCapacity() {}

  /// At the lowest priority, the training cluster would time out on a busy machine.
  static void awaitIdleCpu() throws InterruptedException {
    var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    // Each call returns the load since the previous one.
    var _ = system.getCpuLoad();
    do {
      Thread.sleep(CPU_SAMPLE_TIME);
    } while (system.getCpuLoad() > IDLE_CPU_LOAD_MAX);
  }

  /// Throws unless a training fits beside a server. `root` holds `proc` and `sys`.
  static void checkMemory(Path root) throws IOException {
    long spare = Math.min(availableMemory(root), CgroupMemory.limit(root) / UNUSED_MEMORY_SHARE);
    check(MEMORY_BYTES, spare, "memory beside the running server");
  }

  private static long availableMemory(Path root) throws IOException {
    var file = root.resolve("proc/meminfo");
    var available = AVAILABLE.matcher(Files.exists(file) ? Files.readString(file) : "");
    return available.find()
        ? Long.parseLong(available.group(1)) << 10
        : SystemMemory.read().totalBytes() / UNUSED_MEMORY_SHARE;
  }

  static void checkDisk(Path directory) throws IOException {
    check(DISK_BYTES, directory.toFile().getUsableSpace(), "disk space in " + directory);
  }

  private static void check(long neededBytes, long spareBytes, String resource) throws IOException {
    if (spareBytes < neededBytes) {
      throw new IOException(
          "the training needs %d MiB of %s, but only %d MiB are available"
              .formatted(neededBytes >> 20, resource, spareBytes >> 20));
    }
  }
}
