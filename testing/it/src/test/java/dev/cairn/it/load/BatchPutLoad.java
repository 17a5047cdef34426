package dev.cairn.it.load;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kvproto.metapb.Region;
import org.tikv.kvproto.Kvrpcpb.KvPair;
import org.tikv.raw.RawKVClient;
import org.tikv.shade.com.google.protobuf.ByteString;

/// Writes many pairs in batches that span all Regions, retrying each until it is acknowledged, and
/// reads them back. Pairs are derived from their numbers, so none is kept in memory.
///
/// A failed batch is expected under faults; a lost acknowledged one is a bug.
public final class BatchPutLoad implements AutoCloseable {
  private static final int BATCH = 500;

  /// [#deleteMost] keeps one pair in this many.
  private static final int KEEP_ONE_OF = 50;

  private static final int READ_ATTEMPTS = 10;

  private static final int VALUE_BYTES_MIN = 60;
  private static final int VALUE_BYTES_MORE = 120;

  /// Odd, so that multiplying by it scatters numbers without collisions.
  private static final int SPREAD = 0x9E3779B1;

  private final RawKVClient client;
  private final int pairs;
  private final AtomicInteger nextBatch = new AtomicInteger();
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong failedCalls = new AtomicLong();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final Queue<Throwable> uncaught = new ConcurrentLinkedQueue<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean stopping;
  private volatile boolean mostDeleted;
  private int allowed;

  /// Creates the threads without starting them.
  public BatchPutLoad(RawKVClient client, int pairs, int threadCount) {
    this.client = client;
    this.pairs = pairs;
    this.allowed = pairs;
    for (int i = 0; i < threadCount; i++) {
      threads.add(
          Thread.ofPlatform()
              .name("loader-" + i)
              .uncaughtExceptionHandler((_, thrown) -> uncaught.add(thrown))
              .unstarted(this::load));
    }
  }

  /// The key of a pair.
  public static ByteString key(int number) {
    return ByteString.copyFromUtf8("pair/%08x".formatted(number * SPREAD));
  }

  /// The value of a pair.
  public static ByteString value(int number) {
    var random = new SplittableRandom(number);
    var bytes = new byte[VALUE_BYTES_MIN + random.nextInt(VALUE_BYTES_MORE)];
    random.nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  /// The key of one of the first `pairs` pairs that lies in that Region.
  public static byte[] keyIn(Region region, int pairs) {
    var order = ByteString.unsignedLexicographicalComparator();
    var start = ByteString.copyFrom(region.getStartKey().toByteArray());
    var end = ByteString.copyFrom(region.getEndKey().toByteArray());
    return IntStream.range(0, pairs)
        .mapToObj(BatchPutLoad::key)
        .filter(key -> order.compare(key, start) >= 0)
        .filter(key -> end.isEmpty() || order.compare(key, end) < 0)
        .findFirst()
        .orElseThrow(() -> new AssertionError("no pair lies in " + region))
        .toByteArray();
  }

  /// Starts the threads.
  public BatchPutLoad start() {
    threads.forEach(Thread::start);
    return this;
  }

  /// Makes the load pause after `upTo` pairs until the limit is raised. There is no limit
  /// initially.
  public synchronized void allow(int upTo) {
    allowed = upTo;
    notifyAll();
  }

  private synchronized void awaitAllowed(int batch) {
    try {
      while (!stopping && batch * BATCH >= allowed) {
        wait();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /// Deletes most pairs, retrying each batch until it is acknowledged.
  public void deleteMost() {
    for (int next = 0; next < batches(); next++) {
      var keys =
          batch(next).stream().filter(number -> !isKept(number)).map(BatchPutLoad::key).toList();
      while (!delete(keys)) {
        failedCalls.incrementAndGet();
      }
    }
    mostDeleted = true;
  }

  private boolean delete(List<ByteString> keys) {
    try {
      client.batchDelete(new ArrayList<>(keys));
      return true;
    } catch (RuntimeException failed) {
      failures.add(causes(failed));
      return false;
    }
  }

  private static boolean isKept(int number) {
    return number % KEEP_ONE_OF == 0;
  }

  /// The expected number of pairs once everything is acknowledged.
  public int expectedPairs() {
    return mostDeleted ? Math.ceilDiv(pairs, KEEP_ONE_OF) : pairs;
  }

  private List<Integer> batch(int number) {
    int from = number * BATCH;
    return IntStream.range(from, Math.min(from + BATCH, pairs)).boxed().toList();
  }

  private int batches() {
    return (pairs + BATCH - 1) / BATCH;
  }

  private void load() {
    for (int next = nextBatch.getAndIncrement();
        next < batches() && !stopping;
        next = nextBatch.getAndIncrement()) {
      awaitAllowed(next);
      Map<ByteString, ByteString> batch = new LinkedHashMap<>();
      batch(next).forEach(number -> batch.put(key(number), value(number)));
      while (!stopping && !put(batch)) {
        failedCalls.incrementAndGet();
      }
    }
  }

  private boolean put(Map<ByteString, ByteString> batch) {
    try {
      client.batchPut(batch);
      acknowledged.addAndGet(batch.size());
      return true;
    } catch (RuntimeException failed) {
      failures.add(causes(failed));
      return false;
    }
  }

  /// How many pairs were acknowledged so far.
  public long acknowledged() {
    return acknowledged.get();
  }

  /// A summary of the failed calls.
  public String failures() {
    return failedCalls + " calls failed: " + failures.stream().distinct().limit(20).toList();
  }

  /// Whether all writer threads have ended.
  public boolean isDone() {
    return threads.stream().noneMatch(Thread::isAlive);
  }

  /// Waits until all are acknowledged.
  public void await(Duration atMost) {
    long deadline = System.nanoTime() + atMost.toNanos();
    for (Thread thread : threads) {
      join(thread, Duration.ofNanos(Math.max(1, deadline - System.nanoTime())));
    }
    assertThat(uncaught).isEmpty();
    assertThat(acknowledged())
        .as("acknowledged within " + atMost + "; " + failures())
        .isEqualTo(pairs);
  }

  private static void join(Thread thread, Duration atMost) {
    try {
      thread.join(atMost);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /// Reads all keys in parallel and asserts that exactly the expected pairs exist.
  public void checkAll(int threadCount) {
    var next = new AtomicInteger();
    var found = new AtomicLong();
    var mismatches = new ConcurrentLinkedQueue<String>();
    var readers = new ArrayList<Thread>();
    for (int i = 0; i < threadCount; i++) {
      readers.add(
          Thread.ofPlatform()
              .uncaughtExceptionHandler((_, thrown) -> uncaught.add(thrown))
              .start(() -> {
                for (int at = next.getAndIncrement(); at < batches(); at = next.getAndIncrement()) {
                  found.addAndGet(check(batch(at), mismatches));
                }
              }));
    }
    readers.forEach(reader -> join(reader, Duration.ofHours(1)));
    assertThat(uncaught).isEmpty();
    assertThat(mismatches).isEmpty();
    assertThat(found.get()).isEqualTo(expectedPairs());
  }

  private int check(List<Integer> numbers, Queue<String> mismatches) {
    Map<ByteString, ByteString> expected = new LinkedHashMap<>();
    for (int number : numbers) {
      if (!mostDeleted || isKept(number)) {
        expected.put(key(number), value(number));
      }
    }
    var response = read(numbers.stream().map(BatchPutLoad::key).toList());
    for (var pair : response) {
      if (!pair.getValue().equals(expected.remove(pair.getKey()))) {
        mismatches.add("another value, or one that was deleted: " + text(pair.getKey()));
      }
    }
    expected.keySet().forEach(key -> mismatches.add("acknowledged and lost: " + text(key)));
    return response.size();
  }

  /// Retries a failed read. The client allows a batch two seconds and backs off for up to half a
  /// second per stale Region, which is not enough right after many merges.
  private List<KvPair> read(List<ByteString> keys) {
    for (int attempt = 1; ; attempt++) {
      try {
        return client.batchGet(new ArrayList<>(keys));
      } catch (RuntimeException failed) {
        if (attempt == READ_ATTEMPTS) {
          throw new AssertionError("a read failed: " + causes(failed), failed);
        }
      }
    }
  }

  /// Joins the cause chain, since only the innermost causes are informative.
  private static String causes(Throwable failed) {
    return Stream.iterate(failed, Objects::nonNull, Throwable::getCause)
        .map(String::valueOf)
        .collect(Collectors.joining("; because "));
  }

  private static String text(ByteString key) {
    return key.toString(US_ASCII);
  }

  /// Stops the threads.
  @Override
  public void close() {
    stopping = true;
    allow(pairs);
    threads.stream().filter(Thread::isAlive).forEach(thread -> join(thread, Duration.ofMinutes(2)));
  }
}
