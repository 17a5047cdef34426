package dev.cairn.cli.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Periodic;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.time.Duration;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/// Keeps Shenandoah's soft limit of the heap a little above what survives a collection. The heap
/// then follows the data and the requests in flight, and not the garbage of several seconds. A
/// burst can still use the whole heap.
final class HeapSizer {
  private static final String SOFT_LIMIT = "SoftMaxHeapSize";
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /// The least room for new objects.
  private static final long ROOM_BYTES_PER_CORE = 64L << 20;

  /// The room grows up to this factor while the collections per interval exceed [#RATE_MAX].
  private static final double SCALE_MAX = 16;

  private static final double SCALE_DECAY = 0.8;
  private static final double RATE_MAX = 0.55;
  private static final double RATE_MIN = 0.3;

  /// Collecting the old generation takes several cycles in a row. So the rate is smoothed, and only
  /// this many cycles of an interval count.
  private static final int COUNTED_MAX = 2;

  private static final double RATE_DECAY = 0.9;

  /// Earlier versions may ignore a change of the limit, or collect continuously (JDK-8358529,
  /// JDK-8372543).
  private static final Runtime.Version JDK_MIN = Runtime.Version.parse("25.0.3");

  private final LongSupplier survivingBytes;
  private final LongSupplier oldBytes;
  private final LongSupplier collections;
  private final LongConsumer setLimit;
  private final long roomBytes;
  private final long heapBytesMax;
  private long limitBytes;
  private long lastCollections;
  private double collectionRate;
  private double scale = 1;

  /// @param oldBytes the part of `survivingBytes` that is in the old generation
  HeapSizer(
      LongSupplier survivingBytes,
      LongSupplier oldBytes,
      LongSupplier collections,
      LongConsumer setLimit,
      int cores,
      long heapBytesMax) {
    this.survivingBytes = survivingBytes;
    this.oldBytes = oldBytes;
    this.collections = collections;
    this.lastCollections = collections.getAsLong();
    this.setLimit = setLimit;
    this.roomBytes = cores * ROOM_BYTES_PER_CORE;
    this.heapBytesMax = heapBytesMax;
    this.limitBytes = heapBytesMax;
  }

  /// Does nothing with another collector, or if the user has set the soft limit.
  static void start(Loop loop) {
    var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    var origin = jvm.getVMOption(SOFT_LIMIT).getOrigin();
    var pools =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .filter(pool -> pool.getName().startsWith("Shenandoah"))
            .toList();
    if (pools.isEmpty()
        || Runtime.version().compareTo(JDK_MIN) < 0
        || (origin != VMOption.Origin.DEFAULT && origin != VMOption.Origin.ERGONOMIC)) {
      return;
    }
    var cycles =
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(collector -> collector.getName().endsWith("Cycles"))
            .toList();
    var oldPools = pools.stream().filter(pool -> pool.getName().contains("Old")).toList();
    var sizer =
        new HeapSizer(
            () -> pools.stream().mapToLong(HeapSizer::usedAfterCollection).sum(),
            () -> oldPools.stream().mapToLong(HeapSizer::usedAfterCollection).sum(),
            () -> cycles.stream().mapToLong(GarbageCollectorMXBean::getCollectionCount).sum(),
            bytes -> jvm.setVMOption(SOFT_LIMIT, Long.toString(bytes)),
            Runtime.getRuntime().availableProcessors(),
            Runtime.getRuntime().maxMemory());
    Periodic.run(loop, INTERVAL, sizer::adjust);
  }

  private static long usedAfterCollection(MemoryPoolMXBean pool) {
    return Objects.requireNonNull(pool.getCollectionUsage()).getUsed();
  }

  /// Each change makes the JVM release memory, so the limit stays until half of the room is gone.
  void adjust() {
    long recent = collections.getAsLong() - lastCollections;
    lastCollections += recent;
    collectionRate += (Math.min(recent, COUNTED_MAX) - collectionRate) * (1 - RATE_DECAY);
    if (collectionRate > RATE_MAX) {
      scale = Math.min(scale * (1 + recent / 2.0), SCALE_MAX);
    } else if (collectionRate < RATE_MIN) {
      scale = Math.max(scale * SCALE_DECAY, 1);
    }
    long surviving = survivingBytes.getAsLong();
    // Shenandoah holds only the young generation against the limit.
    long scaledRoom = (long) (roomBytes * scale);
    long room = Math.max(scaledRoom - oldBytes.getAsLong(), surviving / 2);
    long wanted = Math.min(surviving + room, heapBytesMax);
    boolean isLargeChange = Math.abs(wanted - limitBytes) > room / 2;
    if (isLargeChange || (wanted == heapBytesMax && wanted != limitBytes)) {
      limitBytes = wanted;
      setLimit.accept(wanted);
    }
  }
}
