package dev.cairn.cli.server;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Returns malloc's free memory to the system while a store is small or close to its memory limit.
///
/// glibc keeps flushed memtables. It also keeps the small blocks that the block cache has evicted,
/// but maps large values separately, so the same part of the cache is resident twice. Trimming
/// splits huge pages, which is why it does not run all the time beside a large cache.
@SuppressWarnings("restricted") // the launcher enables native access
final class NativeHeapTrimmer {
  private static final Logger log = LoggerFactory.getLogger(NativeHeapTrimmer.class);
  private static final Path STATUS = Path.of("/proc/self/status");

  /// Trimming begins when less than one of this many parts of the limit is left.
  private static final int MARGIN_PARTS = 6;

  /// It is repeated after each growth by one of this many parts.
  private static final int STEP_PARTS = 128;

  /// A store is small below one of this many parts of the limit.
  private static final int SMALL_PARTS = 4;

  private static final long SMALL_INTERVAL_NANOS = Duration.ofSeconds(3).toNanos();

  /// The checks are frequent enough for this rate of growth.
  private static final long GROWTH_BYTES_PER_MILLI = 1 << 20;

  private static final long PAUSE_MILLIS_MIN = 20;
  private static final long PAUSE_MILLIS_MAX = 1_000;

  private NativeHeapTrimmer() {}

  /// Does nothing without glibc.
  static void start(long limitBytes) {
    var linker = Linker.nativeLinker();
    var symbol = linker.defaultLookup().find("malloc_trim");
    if (symbol.isPresent() && NativeHeapTrimmer.class.getModule().isNativeAccessEnabled()) {
      var trim = linker.downcallHandle(symbol.get(), FunctionDescriptor.ofVoid(JAVA_LONG));
      Thread.ofPlatform().daemon().name("malloc-trim").start(() -> run(trim, limitBytes));
    }
  }

  private static void run(MethodHandle trim, long limitBytes) {
    long threshold = limitBytes - limitBytes / MARGIN_PARTS;
    long lowest = 0;
    long trimmedNanos = System.nanoTime();
    try {
      while (true) {
        long resident = residentBytes();
        lowest = Math.min(lowest, resident);
        long due = Math.max(threshold, lowest + limitBytes / STEP_PARTS);
        boolean isSmallAndDue =
            resident < limitBytes / SMALL_PARTS
                && System.nanoTime() - trimmedNanos >= SMALL_INTERVAL_NANOS;
        if (isSmallAndDue || resident >= due) {
          trim.invokeExact(0L);
          trimmedNanos = System.nanoTime();
          lowest = residentBytes();
        }
        Thread.sleep(
            Math.clamp(
                (due - resident) / GROWTH_BYTES_PER_MILLI, PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (Throwable failure) {
      log.atWarn()
          .addKeyValue("reason", failure)
          .log("cannot return free memory to the system; the store may exceed its memory limit");
    }
  }

  private static long residentBytes() throws IOException {
    return Files.readAllLines(STATUS).stream()
        .filter(line -> line.startsWith("VmRSS:"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
        .sum();
  }
}
