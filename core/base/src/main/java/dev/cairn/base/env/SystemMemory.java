package dev.cairn.base.env;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/// The memory limits of this process, in bytes.
///
/// @param totalBytes memory of the machine, or of the container that the process runs in
/// @param heapBytesMax maximum Java heap size
/// @param directBytesMax maximum total size of direct buffers
public record SystemMemory(long totalBytes, long heapBytesMax, long directBytesMax) {
  /// Reads the current limits.
  public static SystemMemory read() {
    var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    var virtualMachine = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    long heap = Runtime.getRuntime().maxMemory();
    long direct = Long.parseLong(virtualMachine.getVMOption("MaxDirectMemorySize").getValue());
    // Without that option, the JDK uses the maximum heap size.
    return new SystemMemory(system.getTotalMemorySize(), heap, direct == 0 ? heap : direct);
  }
}
