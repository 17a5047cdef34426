package dev.cairn.server.memory;

import dev.cairn.base.config.ByteSize;
import java.util.List;

/// The parts of a store's memory limit that must be set before its JVM starts. [MemoryPlan] divides
/// them further, and gives the rest to RocksDB.
///
/// @param heapMib the maximum size of the Java heap
/// @param directMib the maximum size of all direct buffers
public record JvmMemory(long heapMib, long directMib) {
  static final long HEAP_MIB_MIN = 96;
  private static final long HEAP_MIB_MAX = 8192;
  private static final long DIRECT_MIB_MAX = 2048;

  /// Three eighths of `limit` for the heap and one eighth for direct buffers, within their bounds.
  public static JvmMemory of(ByteSize limit) {
    long mib = limit.bytes() >> 20;
    return new JvmMemory(
        Math.clamp(mib * 3 / 8, HEAP_MIB_MIN, HEAP_MIB_MAX), Math.min(mib / 8, DIRECT_MIB_MAX));
  }

  /// The sizes for the default limit on a machine with `totalBytes` of memory.
  public static JvmMemory ofMachine(long totalBytes) {
    return of(ByteSize.ofMib((totalBytes >> 20) * MemoryPlan.LIMIT_PERCENT / 100));
  }

  /// The options of the `java` command.
  public List<String> options() {
    return List.of(
        "-Xms" + HEAP_MIB_MIN + "m",
        "-Xmx" + heapMib + "m",
        "-XX:MaxDirectMemorySize=" + directMib + "m");
  }
}
