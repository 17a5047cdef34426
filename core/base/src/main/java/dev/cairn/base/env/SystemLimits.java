package dev.cairn.base.env;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/// The processors and file descriptors that this process may use.
///
/// @param cores processors of the machine, or the CPU limit of the container
/// @param descriptorsMax maximum number of open files and sockets
public record SystemLimits(int cores, long descriptorsMax) {
  /// Reads the current limits.
  public static SystemLimits read() {
    long descriptors =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            ? unix.getMaxFileDescriptorCount()
            : -1;
    return new SystemLimits(
        Runtime.getRuntime().availableProcessors(), descriptors < 0 ? Long.MAX_VALUE : descriptors);
  }
}
