package dev.cairn.benchmarks.limits;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.env.SystemLimits;
import dev.cairn.base.env.SystemMemory;
import dev.cairn.base.env.SystemProcess;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import dev.cairn.server.config.EngineConfigs;
import dev.cairn.server.config.MachineDefaults;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.memory.JvmMemory;
import dev.cairn.server.memory.MemoryPlan;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Writes the same incompressible pairs to three RocksDB instances in the working directory, each
/// on its own thread. Each batch is synced to the write-ahead log. There is no network and no Raft.
public final class BareEngines {
  /// Finds the elapsed time and the CPU time in the output.
  public static final Pattern RESULT = Pattern.compile("took (\\d+) ns and (\\d+) ns of CPU");

  private static final int REPLICAS = 3;
  private static final int KEY_BYTES = 16;

  /// What to write.
  ///
  /// @param runs the number of ascending runs of keys that take turns; 0 for random keys
  /// @param memoryLimitMib each engine gets the cache and memtables of a store with this limit
  public record Load(int keys, int valueBytes, int batchPairs, int runs, int memoryLimitMib) {
    public String arguments() {
      return "%d %d %d %d %d".formatted(keys, valueBytes, batchPairs, runs, memoryLimitMib);
    }
  }

  private BareEngines() {}

  /// Takes [Load#arguments].
  public static void main(String[] arguments) {
    int[] numbers = Arrays.stream(arguments).mapToInt(Integer::parseInt).toArray();
    var load = new Load(numbers[0], numbers[1], numbers[2], numbers[3], numbers[4]);
    var options = options(ByteSize.ofMib(load.memoryLimitMib()));
    var engines =
        IntStream.range(0, REPLICAS)
            .mapToObj(i -> RocksEngine.open(Path.of("engine" + i), options))
            .toList();
    long startNanos = System.nanoTime();
    long startCpuNanos = SystemProcess.cpuNanos();
    try (var threads = Executors.newFixedThreadPool(REPLICAS)) {
      engines.stream()
          .map(engine -> CompletableFuture.runAsync(() -> write(engine, load), threads))
          .toList()
          .forEach(CompletableFuture::join);
    }
    System.out.printf(
        "took %d ns and %d ns of CPU%n",
        System.nanoTime() - startNanos, SystemProcess.cpuNanos() - startCpuNanos);
    engines.forEach(RocksEngine::close);
  }

  private static RocksOptions options(ByteSize limit) {
    var jvm = JvmMemory.of(limit);
    var plan =
        MemoryPlan.of(
            limit, new SystemMemory(limit.bytes(), jvm.heapMib() << 20, jvm.directMib() << 20));
    var machine = SystemLimits.read();
    var defaults =
        new MachineDefaults(machine.cores(), limit.bytes(), plan, machine.descriptorsMax());
    var store = EngineConfigs.engine(defaults.applyTo(StoreServerConfig.DEFAULT), plan);
    return new RocksOptions(
        true,
        store.blockCacheBytes(),
        store.memtableBytes(),
        store.settings().maxOpenFiles(),
        store.settings().maxBackgroundJobs());
  }

  private static void write(RocksEngine engine, Load load) {
    var random = new SplittableRandom(1);
    var key = ByteBuffer.allocate(KEY_BYTES);
    // Values are slices of this, since generating each would cost as much as writing it.
    var noise = new byte[load.valueBytes() + (1 << 20)];
    random.nextBytes(noise);
    try (var batch = engine.batch()) {
      for (int number = 0; number < load.keys(); number++) {
        long run = load.runs() == 0 ? random.nextLong() : number / load.batchPairs() % load.runs();
        var value = ByteBuffer.wrap(noise, random.nextInt(1 << 20), load.valueBytes());
        batch.put(ColumnFamily.DEFAULT, key.clear().putLong(run).putLong(number).array(), value);
        if (batch.count() == load.batchPairs() || number == load.keys() - 1) {
          engine.write(batch);
          batch.clear();
        }
      }
    }
  }
}
