package dev.cairn.base.env;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/// What the operating system and the JVM know about this process.
public final class SystemProcess {
  private SystemProcess() {}

  /// The CPU time of all its threads so far.
  public static long cpuNanos() {
    return Math.max(
        0, ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime());
  }

  /// The Java heap in use, including garbage.
  public static long heapBytes() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  /// Identifies the file system of `directory` among those of all machines; empty if unknown.
  /// Outside Linux, only this process gets the same id.
  public static String fileSystemId(Path directory) {
    try {
      var boot = Path.of("/proc/sys/kernel/random/boot_id");
      var machine =
          Files.exists(boot)
              ? Files.readAllLines(boot).get(0)
              : ProcessHandle.current().pid()
                  + "@"
                  + ManagementFactory.getRuntimeMXBean().getStartTime();
      return machine + "/" + Files.getAttribute(directory, "unix:dev");
    } catch (IOException | UnsupportedOperationException unknown) {
      return "";
    }
  }

  /// The number of open file descriptors, if it can be had without listing them, as from Linux 6.2
  /// on.
  public static OptionalLong openDescriptors() {
    try {
      long count = Files.size(Path.of("/proc/self/fd"));
      return count > 0 ? OptionalLong.of(count) : OptionalLong.empty();
    } catch (IOException unknown) {
      return OptionalLong.empty();
    }
  }
}
