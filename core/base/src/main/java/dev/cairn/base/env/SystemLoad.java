package dev.cairn.base.env;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

/// CPU and memory usage of the machine, or of the container that the process runs in.
///
/// @param cpuPercent over all cores, since the previous reading
/// @param totalMemory in bytes
/// @param usedMemory in bytes, excluding reclaimable caches
public record SystemLoad(int cpuPercent, long totalMemory, long usedMemory) {
  private static final int PERCENT = 100;
  private static final int KIB = 1024;

  /// Reads the current usage.
  public static SystemLoad read() {
    var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    int cpu = (int) Math.round(Math.max(0, system.getCpuLoad()) * PERCENT);
    long total = system.getTotalMemorySize();
    // Linux's free memory excludes the reclaimable page cache.
    long used =
        Files.exists(Path.of("/proc/meminfo"))
            ? usedOnLinux(Path.of("/"), total)
            : total - system.getFreeMemorySize();
    return new SystemLoad(cpu, total, Math.max(0, Math.min(used, total)));
  }

  /// Used memory of the machine or, under a memory limit, of the cgroup (v2; 0 if unavailable).
  ///
  /// @param root the file system root
  /// @param total the memory limit of this process
  static long usedOnLinux(Path root, long total) {
    try {
      var meminfo = root.resolve("proc/meminfo");
      long machineTotal = readNumber(meminfo, "MemTotal:") * KIB;
      if (machineTotal <= total) {
        return machineTotal - readNumber(meminfo, "MemAvailable:") * KIB;
      }
      var group = cgroupDirectory(root);
      return Files.exists(group.resolve("memory.current"))
          ? readNumber(group.resolve("memory.current"), "")
              - readNumber(group.resolve("memory.stat"), "inactive_file ")
          : 0;
    } catch (IOException failed) {
      throw new UncheckedIOException("cannot read memory usage", failed);
    }
  }

  /// In a container, the process's cgroup is often mounted as the root cgroup.
  private static Path cgroupDirectory(Path root) throws IOException {
    var cgroupRoot = root.resolve("sys/fs/cgroup");
    for (var line : Files.readAllLines(root.resolve("proc/self/cgroup"))) {
      if (line.startsWith("0::/")) {
        var ownCgroup = cgroupRoot.resolve(line.substring("0::/".length()));
        return Files.exists(ownCgroup.resolve("memory.current")) ? ownCgroup : cgroupRoot;
      }
    }
    return cgroupRoot;
  }

  private static long readNumber(Path file, String name) throws IOException {
    for (var line : Files.readAllLines(file)) {
      if (line.startsWith(name)) {
        return Long.parseLong(line.substring(name.length()).replaceAll("[^0-9]", ""));
      }
    }
    return 0;
  }
}
