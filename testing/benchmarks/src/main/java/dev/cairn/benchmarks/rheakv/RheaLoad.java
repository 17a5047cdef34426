package dev.cairn.benchmarks.rheakv;

import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;
import com.alipay.sofa.jraft.rhea.client.RheaKVStore;
import com.alipay.sofa.jraft.rhea.options.PlacementDriverOptions;
import com.alipay.sofa.jraft.rhea.options.RegionRouteTableOptions;
import com.alipay.sofa.jraft.rhea.options.RheaKVStoreOptions;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/// The load of `cairn bench raw` on RheaKV's batching client: 256 callers in a closed loop, keys of
/// 16 bytes, random values of 256 bytes, linearizable gets (Raft read index).
///
/// Arguments: the servers, `put` or `get`, the number of keys, and the seconds of warm-up and of
/// measurement. Prints `result OPERATIONS ERRORS SECONDS START_UNIX_MS`.
public final class RheaLoad {
  private static final int CALLERS = 256;
  private static final Duration ELECTION_TIMEOUT = Duration.ofMinutes(1);

  private final RheaKVStore client = new DefaultRheaKVStore();
  private final byte[][] keys;
  private final byte[][] values = new byte[16_384][256];
  private final LongAdder operations = new LongAdder();
  private final LongAdder errors = new LongAdder();

  private RheaLoad(String servers, int keyCount) {
    keys =
        IntStream.range(0, keyCount)
            .mapToObj(i -> "bench-k/%08d".formatted(i).getBytes(StandardCharsets.US_ASCII))
            .toArray(byte[][]::new);
    var region = new RegionRouteTableOptions();
    region.setRegionId(-1L);
    region.setInitialServerList(servers);
    var placement = new PlacementDriverOptions();
    placement.setFake(true);
    placement.setRegionRouteTableOptionsList(List.of(region));
    var options = new RheaKVStoreOptions();
    options.setPlacementDriverOptions(placement);
    if (!client.init(options)) {
      throw new IllegalStateException("the RheaKV client did not start");
    }
    for (var value : values) {
      ThreadLocalRandom.current().nextBytes(value);
    }
  }

  public static void main(String[] args) {
    // The client's threads are not daemons, so the process must be ended.
    try {
      var load = new RheaLoad(args[0], Integer.parseInt(args[2]));
      boolean gets = args[1].equals("get");
      load.awaitLeader();
      if (gets) {
        load.fill();
      }
      load.measure(gets, Long.parseLong(args[3]), Long.parseLong(args[4]));
      Runtime.getRuntime().halt(0);
    } catch (RuntimeException | InterruptedException failure) {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  private static byte[] any(byte[][] choices) {
    return choices[ThreadLocalRandom.current().nextInt(choices.length)];
  }

  private void awaitLeader() throws InterruptedException {
    long deadline = System.nanoTime() + ELECTION_TIMEOUT.toNanos();
    while (!client.put(keys[0], values[0]).exceptionally(_ -> false).join()) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException("RheaKV has elected no leader");
      }
      Thread.sleep(100);
    }
  }

  private void fill() {
    for (int from = 0; from < keys.length; from += CALLERS) {
      IntStream.range(from, Math.min(keys.length, from + CALLERS))
          .mapToObj(i -> client.put(keys[i], any(values)))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  private void measure(boolean gets, long warmUpSeconds, long seconds) throws InterruptedException {
    for (int i = 0; i < CALLERS; i++) {
      call(gets);
    }
    Thread.sleep(Duration.ofSeconds(warmUpSeconds));
    operations.reset();
    errors.reset();
    long startMillis = System.currentTimeMillis();
    long start = System.nanoTime();
    Thread.sleep(Duration.ofSeconds(seconds));
    System.out.println(
        "result "
            + operations.sum()
            + " "
            + errors.sum()
            + " "
            + (System.nanoTime() - start) / 1e9
            + " "
            + startMillis);
  }

  private void call(boolean gets) {
    var key = any(keys);
    var succeeded =
        gets ? client.get(key, true).thenApply(Objects::nonNull) : client.put(key, any(values));
    var _ =
        succeeded.whenComplete((ok, failure) -> {
          (failure == null && ok ? operations : errors).increment();
          call(gets);
        });
  }
}
