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

  private static final long LARGE_HEAP_MIB = 1024;

  private static final long YOUNG_MIB_MIN = 32;
  private static final long YOUNG_MIB_MAX = 64;
  private static final int YOUNG_DIVISOR = 4;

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

  /// Whether the serial collector would pause for too long with this heap.
  public boolean needsConcurrentCollector() {
    return heapMib >= LARGE_HEAP_MIB;
  }

  /// The serial collector and its sizes, to follow [#options]. They hold only for this heap size.
  ///
  /// The young generation of a small heap has a fixed size: large enough that requests end before
  /// they are promoted, and small enough that copying them is a short pause.
  public List<String> serialCollectorOptions() {
    long young = Math.clamp(heapMib / YOUNG_DIVISOR, YOUNG_MIB_MIN, YOUNG_MIB_MAX);
    return List.of(
        "-XX:+UseSerialGC",
        "-Xms" + Math.max(HEAP_MIB_MIN, 2 * young) + "m",
        "-Xmn" + young + "m",
        "-XX:SurvivorRatio=4",
        // Long-lived objects would otherwise be copied up to 15 times.
        "-XX:MaxTenuringThreshold=2");
  }
}
