package dev.cairn.tools.bench;

import dev.cairn.base.error.CairnException;
import dev.cairn.client.CairnClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Measures the cost of transactions relative to raw operations. The two sides of a comparison
/// alternate, so that background load affects both equally.
public final class TxnBenchmark {
  private static final int COMMITTERS = 16;
  private static final Duration COMMIT_INTERVAL = Duration.ofMillis(40);

  /// Shorter than a memtable flush (a second or two), so that one side does not pay for the writes
  /// of both.
  private static final Duration WRITERS_TURN = Duration.ofMillis(500);

  /// With shorter turns, transactional gets lose 10% or more against raw gets, probably because CPU
  /// caches must warm up again.
  private static final Duration READERS_TURN = Duration.ofSeconds(2);

  /// Reads of one Region use one store thread, which would be the bottleneck. Also, ten versions
  /// split into several Regions anyway, while raw pairs do not.
  private static final int READ_REGIONS = 6;

  private static final int VERSIONS = 10;

  /// The names of the comparisons.
  public static final List<String> KINDS = List.of("put", "commit", "get", "scan");

  private final List<String> kinds;
  private final int callers;
  private final int keys;
  private final int valueSize;
  private final Consumer<String> progress;
  private final Consumer<String> report;

  /// Creates a benchmark.
  ///
  /// @param kinds a subset of [#KINDS]; empty for all
  public TxnBenchmark(
      List<String> kinds,
      int callers,
      int keys,
      int valueSize,
      Consumer<String> progress,
      Consumer<String> report) {
    this.kinds = List.copyOf(kinds);
    this.callers = callers;
    this.keys = keys;
    this.valueSize = valueSize;
    this.progress = progress;
    this.report = report;
  }

  /// Loads the keys, runs the comparisons and reports the results.
  public void run(CairnClient client, Times times) throws InterruptedException {
    KeyValueWorkload.clear(client);
    // Reads run last, on their own keys: load-based splits would leave the two sides with different
    // numbers of Regions.
    var written = new KeyValueWorkload(client, "put", 1, 1, keys, valueSize);
    var read = new KeyValueWorkload(client, "get", READ_REGIONS, VERSIONS, keys, valueSize);
    var completed = new ArrayList<Comparison>();
    completed.addAll(runSelected(written, writes(written), times));
    completed.addAll(runSelected(read, reads(read), times));
    OperationStats.table(
            completed.stream().flatMap(entry -> entry.sides.stream()).map(Side::stats).toList())
        .forEach(report);
    completed.forEach(entry -> printResult(entry.label, entry.result.getAsDouble(), entry.target));
    KeyValueWorkload.clear(client);
    completed.stream()
        .flatMap(entry -> entry.sides.stream())
        .forEach(side -> OperationStats.requireSuccess(List.of(side.stats())));
  }

  /// One comparison.
  ///
  /// @param sides the operations that alternate
  /// @param label the label of the result
  /// @param target the target value
  private record Comparison(
      String kind,
      ClientGroup callers,
      List<Side> sides,
      String label,
      DoubleSupplier result,
      String target) {}

  /// How long each side warms up and is measured.
  public record Times(Duration warmUp, Duration measured) {}

  /// Runs the selected comparisons among `comparisons` and returns them.
  private List<Comparison> runSelected(
      KeyValueWorkload load, List<Comparison> comparisons, Times times)
      throws InterruptedException {
    var selected =
        comparisons.stream()
            .filter(entry -> kinds.isEmpty() || kinds.contains(entry.kind))
            .toList();
    if (!selected.isEmpty()) {
      progress.accept("writing %,d raw and transactional keys".formatted(keys));
      load.splitRegions();
      load.fill();
    }
    for (var comparison : selected) {
      compare(comparison.callers, times, comparison.sides);
    }
    return selected;
  }

  private List<Comparison> writes(KeyValueWorkload load) {
    var putRaw = Side.of("raw put", load::putRaw);
    var put = Side.of("put", load::putInTransaction);
    var putFew = Side.of("raw put, 16", load::putRaw);
    var commit = new Side("commit, 16", () -> load::commitInTwoRegions);
    return List.of(
        new Comparison(
            "put",
            new ClientGroup(callers, Duration.ZERO, WRITERS_TURN),
            List.of(putRaw, put),
            "put: transactions / raw puts",
            () -> put.rate() / putRaw.rate(),
            "0.7 or more"),
        new Comparison(
            "commit",
            new ClientGroup(COMMITTERS, COMMIT_INTERVAL, WRITERS_TURN),
            List.of(putFew, commit),
            "commit: median latency / raw put",
            () -> commit.median() / putFew.median(),
            "1.3 or less"));
  }

  private List<Comparison> reads(KeyValueWorkload load) {
    var getRaw = Side.of("raw get", load::getRaw);
    var get = new Side("get", () -> timed(load.reader()));
    var scan = Side.of("scan", load::scan);
    return List.of(
        new Comparison(
            "get",
            new ClientGroup(callers, Duration.ZERO, READERS_TURN),
            List.of(getRaw, get),
            "get: of ten versions / raw gets",
            () -> get.rate() / getRaw.rate(),
            "0.8 or more"),
        new Comparison(
            "scan",
            new ClientGroup(1, Duration.ZERO, READERS_TURN),
            List.of(scan),
            "scan: pairs per second",
            () -> scan.rate() * keys,
            "500,000 or more"));
  }

  private void printResult(String label, double measured, String target) {
    report.accept(
        String.format(
            Locale.ROOT,
            measured < 100 ? "%-34s %10.2f   aim: %s" : "%-34s %,10.0f   aim: %s",
            label,
            measured,
            target));
  }

  private static LongSupplier timed(Runnable work) {
    return () -> {
      long startNanos = System.nanoTime();
      work.run();
      return System.nanoTime() - startNanos;
    };
  }

  /// The clients of a comparison.
  ///
  /// @param interval the minimum interval between one client's requests
  /// @param turn how long one side runs before the other
  private record ClientGroup(int number, Duration interval, Duration turn) {
    ClientGroup atFullSpeed() {
      return new ClientGroup(number, Duration.ZERO, turn);
    }
  }

  /// The warm-up alternates too, because the JIT recompiles code that it optimized for one side
  /// alone.
  private void compare(ClientGroup callers, Times times, List<Side> sides)
      throws InterruptedException {
    var names = sides.stream().map(side -> side.name).collect(Collectors.joining(" and "));
    progress.accept("%s, %d callers, warming up".formatted(names, callers.number()));
    takeTurns(callers.atFullSpeed(), times.warmUp, sides);
    sides.forEach(Side::reset);
    progress.accept("%s, %d callers".formatted(names, callers.number()));
    takeTurns(callers, times.measured, sides);
  }

  private static void takeTurns(ClientGroup callers, Duration each, List<Side> sides)
      throws InterruptedException {
    do {
      for (var side : sides) {
        side.turn(callers);
      }
    } while (sides.getFirst().seconds * 1e9 < each.toNanos());
  }

  /// One operation, repeated by closed-loop clients.
  private static final class Side {
    private final String name;
    private final Supplier<LongSupplier> work;
    private final LatencyRecorder recorder = new LatencyRecorder();
    private double seconds;

    /// @param work creates, for each client, a task that runs the operation once and returns its
    ///   latency in nanoseconds
    Side(String name, Supplier<LongSupplier> work) {
      this.name = name;
      this.work = work;
    }

    static Side of(String name, Runnable work) {
      return new Side(name, () -> timed(work));
    }

    void turn(ClientGroup callers) throws InterruptedException {
      var stopping = new AtomicBoolean();
      long startNanos = System.nanoTime();
      try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
        for (int i = 0; i < callers.number(); i++) {
          // Stagger the clients, or they would all send at once and queue.
          var first = callers.interval().multipliedBy(i).dividedBy(callers.number());
          threads.execute(() -> repeat(first, callers.interval(), stopping));
        }
        try {
          TimeUnit.NANOSECONDS.sleep(callers.turn().toNanos());
        } finally {
          stopping.set(true);
        }
      }
      seconds += (System.nanoTime() - startNanos) / 1e9;
      recorder.takeInterval();
    }

    /// Each client keeps its own schedule. Otherwise clients that were delayed together would stay
    /// together and queue.
    private void repeat(Duration first, Duration interval, AtomicBoolean stopping) {
      var operation = work.get();
      long next = System.nanoTime() + first.toNanos();
      while (!stopping.get()) {
        LockSupport.parkNanos(next - System.nanoTime());
        try {
          recorder.success(operation.getAsLong());
        } catch (CairnException failed) {
          recorder.failure(String.valueOf(failed.getMessage()));
        }
        long missed = Math.max(0, System.nanoTime() - next);
        next += interval.isZero() ? missed : (missed / interval.toNanos() + 1) * interval.toNanos();
      }
    }

    void reset() {
      recorder.reset();
      seconds = 0;
    }

    double rate() {
      return recorder.total().getTotalCount() / seconds;
    }

    double median() {
      return recorder.total().getValueAtPercentile(50);
    }

    OperationStats stats() {
      return new OperationStats(name, recorder, seconds);
    }
  }
}
