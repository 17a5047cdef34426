package dev.cairn.benchmarks.engine;

import static dev.cairn.engine.ColumnFamily.DEFAULT;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.WriteBatch;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import dev.cairn.engine.rocks.SlowScanCompactor;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/// Measures reads of one engine during and after patterns of deletes. The time of a read is the CPU
/// time of its thread. It excludes the network, which adds 100 microseconds or more to every read
/// of a client.
///
/// Arguments: an empty directory, and optionally a regular expression for the patterns to run.
public final class DeletePatterns {
  private static final int KEYS = 1_000_000;
  private static final int TRIMS = 16_000;
  private static final long RECOVERED_NANOS = 200_000;
  private static final long WAIT_TIMEOUT_NANOS = 10_000_000_000L;

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private final RocksEngine engine;
  private final Random random = new Random(1);

  private DeletePatterns(RocksEngine engine) {
    this.engine = engine;
  }

  public static void main(String[] arguments) {
    var patterns = new LinkedHashMap<String, Consumer<DeletePatterns>>();
    patterns.put("no deletes", DeletePatterns::noDeletes);
    patterns.put("overlapping ranges", p -> p.ranges(i -> range(0, i + 1), 0));
    patterns.put("nested ranges", p -> p.ranges(i -> range(TRIMS - i, TRIMS + i + 1), 0));
    patterns.put("disjoint ranges", p -> p.ranges(i -> range(2 * i, 2 * i + 1), 0));
    patterns.put("overlapping ranges, writes", p -> p.ranges(i -> range(0, i + 1), 20));
    patterns.put(
        "overlapping ranges, snapshot",
        p -> p.withSnapshot(() -> p.ranges(i -> range(0, i + 1), 0)));
    patterns.put("queue, 1 key per scan", p -> p.queue(1, 30_000));
    patterns.put("queue, 100 keys per scan", p -> p.queue(100, 3_000));
    patterns.put("deleted keys, forward", p -> p.deletedKeys(true, false));
    patterns.put("deleted keys, backward", p -> p.deletedKeys(false, false));
    patterns.put("deleted keys, snapshot", p -> p.deletedKeys(true, true));
    var env = SystemEnv.create();
    var options = new RocksOptions(false, 256 << 20, 64 << 20, 512, 2);
    patterns.forEach((name, pattern) -> {
      if (arguments.length > 1 && !name.matches(arguments[1])) {
        return;
      }
      try (var engine = RocksEngine.open(Path.of(arguments[0], name), options);
          var _ =
              SlowScanCompactor.start(
                  engine, env.clock(), env.loops().open("compactor", Throwable::printStackTrace))) {
        System.out.println(name);
        pattern.accept(new DeletePatterns(engine));
      }
    });
  }

  private void noDeletes() {
    long putting = time(() -> put(0, KEYS));
    System.out.printf("  put: %.0f ns per key%n", putting / (double) KEYS);
    engine.flush();
    var gets = new long[50_000];
    Arrays.setAll(gets, _ -> time(() -> engine.get(DEFAULT, key(7))));
    report("get", gets);
    var scans = new long[50_000];
    Arrays.setAll(scans, _ -> time(() -> scan(true, 1)));
    report("scan of 1 key", scans);
    var longScans = new long[500];
    Arrays.setAll(longScans, _ -> time(() -> scan(true, 10_000)));
    report("scan of 10,000 keys", longScans);
  }

  /// Reads an unrelated key after every seventh range deletion.
  private void ranges(IntFunction<KeyRange> ranges, int putsPerDeletion) {
    put(0, 3 * TRIMS);
    var gets = new long[TRIMS / 7 + 1];
    long writing = 0;
    for (int i = 0; i < TRIMS; i++) {
      var range = ranges.apply(i);
      long start = System.nanoTime();
      write(batch -> batch.deleteRange(DEFAULT, range));
      writing += System.nanoTime() - start;
      put(KEYS + i * putsPerDeletion, KEYS + (i + 1) * putsPerDeletion);
      if (i % 7 == 0) {
        gets[i / 7] = time(() -> engine.get(DEFAULT, key(3 * TRIMS - 1)));
      }
    }
    report("get after a deletion", gets);
    System.out.printf("  deletion: %d us on average, with stalls%n", writing / TRIMS / 1_000);
    recover("scan from the start", true);
  }

  /// A consumer that scans from the start and deletes what it got, as fast as it can.
  private void queue(int keysPerScan, int scans) {
    put(0, 1_000);
    var times = new long[scans];
    long start = System.nanoTime();
    for (int i = 0; i < scans; i++) {
      int head = i * keysPerScan;
      put(head + 1_000, head + 1_000 + keysPerScan);
      times[i] = time(() -> scan(true, keysPerScan));
      delete(head, head + keysPerScan);
    }
    report("scan", times);
    System.out.printf(
        "  %.0f keys per second%n", 1e9 * keysPerScan * scans / (System.nanoTime() - start));
  }

  /// A million deleted keys between two live ones, and then no more writes.
  private void deletedKeys(boolean forward, boolean snapshot) {
    put(0, KEYS + 1);
    engine.flush();
    int first = forward ? 0 : 1;
    if (snapshot) {
      withSnapshot(() -> {
        delete(first, first + KEYS);
        recover("scan while it is open", forward);
      });
    } else {
      delete(first, first + KEYS);
    }
    recover("scan", forward);
  }

  /// Scans every 10 ms until a scan is fast.
  private void recover(String what, boolean forward) {
    long start = System.nanoTime();
    long first = time(() -> scan(forward, 1));
    long last = first;
    while (last > RECOVERED_NANOS && System.nanoTime() - start < WAIT_TIMEOUT_NANOS) {
      LockSupport.parkNanos(10_000_000);
      last = time(() -> scan(forward, 1));
    }
    System.out.printf(
        "  %s: %,d us at first, %,d us after %.1f s%n",
        what, first / 1_000, last / 1_000, (System.nanoTime() - start) / 1e9);
  }

  private void withSnapshot(Runnable task) {
    try (var _ = engine.snapshot()) {
      task.run();
    }
  }

  private void scan(boolean forward, int limit) {
    try (var cursor = engine.cursor(DEFAULT, KeyRange.ALL)) {
      boolean more = forward ? cursor.seekToFirst() : cursor.seekToLast();
      for (int i = 1; more && i < limit; i++) {
        var _ = cursor.key();
        more = forward ? cursor.next() : cursor.previous();
      }
    }
  }

  private void put(int from, int to) {
    var value = new byte[64];
    for (int first = from; first < to; first += 1_000) {
      try (var batch = engine.batch()) {
        for (int i = first; i < Math.min(to, first + 1_000); i++) {
          random.nextBytes(value);
          batch.put(DEFAULT, key(i), value);
        }
        engine.write(batch);
      }
    }
  }

  private void delete(int from, int to) {
    for (int first = from; first < to; first += 1_000) {
      try (var batch = engine.batch()) {
        for (int i = first; i < Math.min(to, first + 1_000); i++) {
          batch.delete(DEFAULT, key(i));
        }
        engine.write(batch);
      }
    }
  }

  private void write(Consumer<WriteBatch> changes) {
    try (var batch = engine.batch()) {
      changes.accept(batch);
      engine.write(batch);
    }
  }

  private static byte[] key(int number) {
    return Integer.toString(100_000_000 + number).getBytes(US_ASCII);
  }

  private static KeyRange range(int from, int to) {
    return new KeyRange(Key.of(key(from)), Key.of(key(to)));
  }

  private static long time(Runnable task) {
    long start = THREADS.getCurrentThreadCpuTime();
    task.run();
    return THREADS.getCurrentThreadCpuTime() - start;
  }

  private static void report(String what, long[] nanos) {
    Arrays.sort(nanos);
    System.out.printf(
        "  %s: median %,.1f us, 99th percentile %,.1f us%n",
        what, nanos[nanos.length / 2] / 1e3, nanos[nanos.length * 99 / 100] / 1e3);
  }
}
