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

/// The load of `cairn bench raw` on RheaKV's batching client: 256 callers in a closed loop, 100,000
/// keys of 16 bytes, values of 256 bytes, linearizable gets.
///
/// Arguments: the servers; then `fill`, or else `put` or `get` with the seconds of warm-up and of
/// measurement. Prints `result OPERATIONS ERRORS SECONDS`.
public final class RheaLoad {
  private static final int CALLERS = 256;
  private static final byte[][] KEYS =
      IntStream.range(0, 100_000)
          .mapToObj(i -> "%016d".formatted(i).getBytes(StandardCharsets.US_ASCII))
          .toArray(byte[][]::new);

  private final RheaKVStore client = new DefaultRheaKVStore();
  private final byte[] value = new byte[256];
  private final LongAdder operations = new LongAdder();
  private final LongAdder errors = new LongAdder();

  private RheaLoad(String servers) {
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
    ThreadLocalRandom.current().nextBytes(value);
  }

  public static void main(String[] args) {
    // The client's threads are not daemons, so the process must be ended.
    try {
      var load = new RheaLoad(args[0]);
      if (args[1].equals("fill")) {
        load.fill();
      } else {
        load.measure(args[1].equals("get"), Long.parseLong(args[2]), Long.parseLong(args[3]));
      }
      Runtime.getRuntime().halt(0);
    } catch (RuntimeException | InterruptedException failure) {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  private void fill() {
    for (int from = 0; from < KEYS.length; from += CALLERS) {
      IntStream.range(from, Math.min(KEYS.length, from + CALLERS))
          .mapToObj(i -> client.put(KEYS[i], value))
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
    long start = System.nanoTime();
    Thread.sleep(Duration.ofSeconds(seconds));
    System.out.println(
        "result "
            + operations.sum()
            + " "
            + errors.sum()
            + " "
            + (System.nanoTime() - start) / 1e9);
  }

  private void call(boolean gets) {
    var key = KEYS[ThreadLocalRandom.current().nextInt(KEYS.length)];
    var succeeded =
        gets ? client.get(key, true).thenApply(Objects::nonNull) : client.put(key, value);
    var _ =
        succeeded.whenComplete((ok, failure) -> {
          (failure == null && ok ? operations : errors).increment();
          call(gets);
        });
  }
}
