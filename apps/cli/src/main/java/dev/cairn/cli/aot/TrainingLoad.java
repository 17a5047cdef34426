package dev.cairn.cli.aot;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.tools.bench.BatchTarget;
import dev.cairn.tools.bench.BenchmarkTarget;
import dev.cairn.tools.bench.RawWorkloadSpec;
import dev.cairn.tools.bench.UnaryTarget;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The requests from which the servers' method profiles are recorded.
///
/// The amounts are counts, not times, because the JIT compiler optimizes a method after a number of
/// calls. The kinds of requests alternate, because a profile ends when its method is optimized.
final class TrainingLoad {
  private static final int ROUNDS = 5;
  private static final int BATCHED_PER_ROUND = 30_000;
  private static final int UNARY_PER_ROUND = 4_000;
  private static final int TRANSACTIONS_PER_ROUND = 3_000;
  private static final int BULK_WRITES_PER_CALLER = 4;
  private static final int BULK_KEYS_MAX = 150;
  private static final int CALLERS = 48;
  private static final int CONNECTIONS = 32;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final RawWorkloadSpec RAW = new RawWorkloadSpec(30_000, 24, 300, 35);

  private TrainingLoad() {}

  /// The bounds of three Regions for raw keys, followed by three for transactions.
  static List<String> splitKeys() {
    return List.of(rawKey(RAW.keys() / 3), rawKey(RAW.keys() * 2 / 3), "t0", "t1", "t2");
  }

  private static String rawKey(int number) {
    return new String(RAW.key(number), StandardCharsets.US_ASCII);
  }

  static void run(TrainingCluster cluster) throws InterruptedException {
    var flags = cluster.flags(TIMEOUT);
    try (var batched = new BatchTarget(flags.connect(1), CONNECTIONS);
        var unary = new UnaryTarget(flags.connect(1), 2);
        var client = flags.clientBuilder().connect()) {
      batched.open();
      unary.open();
      for (int round = 0; round < ROUNDS; round++) {
        forEachCaller(caller -> transact(client, caller));
        forEachCaller(caller -> writeInBulk(client, caller));
        runRaw(unary, UNARY_PER_ROUND);
        runRaw(batched, BATCHED_PER_ROUND);
      }
    }
  }

  private static void runRaw(BenchmarkTarget target, int count) throws InterruptedException {
    var remaining = new CountDownLatch(count);
    for (int caller = 0; caller < CALLERS; caller++) {
      new RawCaller(target, caller, remaining).send();
    }
    if (!remaining.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "%d of %d raw requests had not succeeded after %d s"
              .formatted(remaining.getCount(), count, TIMEOUT.toSeconds()));
    }
  }

  /// Sends one request at a time. A get of a missing key counts as a failure.
  private record RawCaller(BenchmarkTarget target, int id, CountDownLatch remaining) {
    void send() {
      if (remaining.getCount() == 0) {
        return;
      }
      var random = ThreadLocalRandom.current();
      var key = RAW.key(random.nextInt(RAW.keys()));
      if (random.nextInt(100) < RAW.getPercent()) {
        target.get(id, key, this::onComplete);
      } else {
        target.put(id, key, new byte[random.nextInt(1, RAW.valueSize())], this::onComplete);
      }
    }

    private void onComplete(@Nullable String error) {
      if (error == null) {
        remaining.countDown();
      }
      target.schedule(error == null ? 0 : 1, this::send);
    }
  }

  private static void forEachCaller(IntConsumer work) {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      IntStream.range(0, CALLERS)
          .mapToObj(caller -> CompletableFuture.runAsync(() -> work.accept(caller), threads))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  /// A new cluster's first work is usually to be loaded with data.
  static void writeInBulk(CairnClient client, int caller) {
    var random = ThreadLocalRandom.current();
    for (int i = 0; i < BULK_WRITES_PER_CALLER; i++) {
      var value = "v".repeat(random.nextInt(1, 500));
      var keys =
          random
              .ints(random.nextInt(1, BULK_KEYS_MAX), 0, RAW.keys())
              .distinct()
              .sorted()
              .boxed()
              .toList();
      client
          .raw()
          .batchPut(keys.stream().collect(Collectors.toMap(TrainingLoad::rawKey, _ -> value)));
      var prefix = "t" + random.nextInt(3) + "/" + caller + "/bulk/";
      client.txn().execute(txn -> keys.forEach(key -> txn.put(prefix + key, value)));
    }
  }

  /// Each caller has its own keys, so that no transaction fails with a conflict.
  static void transact(CairnClient client, int caller) {
    var random = ThreadLocalRandom.current();
    Supplier<String> prefixes = () -> "t" + random.nextInt(3) + "/" + caller + "/";
    for (int i = 0; i < TRANSACTIONS_PER_ROUND / CALLERS; i++) {
      var key = prefixes.get() + random.nextInt(30);
      var other = prefixes.get() + random.nextInt(30);
      // Short values are stored in the write record, and long ones apart from it.
      var value = "v".repeat(random.nextInt(1, 500));
      switch (random.nextInt(10)) {
        case 0 ->
            client
                .txn()
                .executePessimistic(txn -> txn.put(key, txn.getForUpdate(other).orElse(value)));
        case 1 ->
            client
                .txn()
                .execute(txn ->
                    txn.batchGet(key, other).keySet().forEach(found -> txn.put(found, value)));
        case 2 -> {
          var _ = client.txn().snapshot().scan(Range.prefix(prefixes.get())).toList();
          var _ =
              client
                  .raw()
                  .scan(Range.of(rawKey(random.nextInt(RAW.keys())), rawKey(RAW.keys())))
                  .limit(20)
                  .toList();
        }
        default -> client.txn().execute(txn -> txn.put(key, txn.get(key).orElse(value)));
      }
    }
  }
}
