package dev.cairn.it.load;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import kvproto.metapb.Region;
import org.tikv.kvproto.Kvrpcpb.KvPair;
import org.tikv.raw.RawKVClient;
import org.tikv.shade.com.google.protobuf.ByteString;

/// Writes many pairs in batches that span all Regions, retrying each until it is acknowledged, and
/// reads them back. Pairs are derived from their numbers, so none is kept in memory.
///
/// A failed batch is expected under faults; a lost acknowledged one is a bug.
public final class BatchPutLoad extends Load {
  /// The event of an acknowledged batch.
  public static final String BATCHES = "batches";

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
  private final List<Integer> batchNumbers;
  private volatile boolean mostDeleted;
  private volatile int allowed;

  /// Creates the threads without starting them.
  public BatchPutLoad(RawKVClient client, int pairs, int threadCount) {
    super(new Progress(), Duration.ofMinutes(2));
    this.client = client;
    this.pairs = pairs;
    this.allowed = pairs;
    this.batchNumbers = IntStream.range(0, Math.ceilDiv(pairs, BATCH)).boxed().toList();
    var pending = new ConcurrentLinkedQueue<>(batchNumbers);
    for (int i = 0; i < threadCount; i++) {
      addConsumer("loader-" + i, pending, this::load);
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

  /// Makes the load pause after `upTo` pairs until the limit is raised. There is no limit
  /// initially.
  public void allow(int upTo) {
    allowed = upTo;
  }

  /// Deletes most pairs, retrying each batch until it is acknowledged.
  public void deleteMost() {
    for (int next : batchNumbers) {
      var keys =
          batch(next).stream().filter(number -> !isKept(number)).map(BatchPutLoad::key).toList();
      untilAcknowledged("deletions", () -> client.batchDelete(new ArrayList<>(keys)));
    }
    mostDeleted = true;
  }

  private void untilAcknowledged(String event, Runnable call) {
    boolean isAcknowledged = false;
    while (!isAcknowledged && !isStopping()) {
      isAcknowledged = attempt(event, call);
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

  private void load(int next) {
    while (!isStopping() && next * BATCH >= allowed) {
      sleep(Duration.ofMillis(10));
    }
    Map<ByteString, ByteString> batch = new LinkedHashMap<>();
    batch(next).forEach(number -> batch.put(key(number), value(number)));
    untilAcknowledged(BATCHES, () -> client.batchPut(batch));
  }

  /// Waits until all are acknowledged.
  public void await(Duration atMost) {
    awaitEnd(atMost);
    check();
    assertThat(progress().of(BATCHES)).as("%s", this).isEqualTo(batchNumbers.size());
  }

  /// Reads all keys in parallel and asserts that exactly the expected pairs exist.
  public void checkAll(int threadCount) {
    var found = new AtomicLong();
    var mismatches = new ConcurrentLinkedQueue<String>();
    forEach(batchNumbers, threadCount, at -> found.addAndGet(compare(batch(at), mismatches)));
    assertThat(mismatches).isEmpty();
    assertThat(found.get()).isEqualTo(expectedPairs());
  }

  private int compare(List<Integer> numbers, Queue<String> mismatches) {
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
          throw new AssertionError("a read failed", failed);
        }
      }
    }
  }

  private static String text(ByteString key) {
    return key.toString(US_ASCII);
  }
}
