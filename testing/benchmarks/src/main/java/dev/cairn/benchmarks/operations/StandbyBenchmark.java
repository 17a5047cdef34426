package dev.cairn.benchmarks.operations;

import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Commands;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.harness.WorkspaceBenchmark;
import dev.cairn.client.CairnClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Single puts of 256 bytes, first at the primary's peak rate and then at half of it with a
/// standby. The lag is the age of a probe key on the standby, which the primary rewrites every 20
/// ms.
@Command(name = "standby", description = "The lag of a standby at half of the primary's peak rate.")
public final class StandbyBenchmark extends WorkspaceBenchmark {
  private static final int WRITERS = 64;
  private static final int KEYS = 100_000;
  private static final byte[] PROBE = "probe".getBytes(StandardCharsets.UTF_8);
  private static final Duration PROBE_INTERVAL = Duration.ofMillis(20);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(5);
  private static final String STORE_FLAGS = "--set memory-usage-limit=1GiB";

  @Option(names = "--seconds", converter = Positive.class, description = "Length of each phase.")
  private int seconds = 20;

  @Option(
      names = "--standby-stores",
      converter = Positive.class,
      description = "Stores and replicas of the standby, which shares the machine.")
  private int standbyStores = 1;

  private enum Kind {
    TRANSACTIONAL,
    RAW;

    void put(CairnClient client, byte[] key) {
      byte[] value = ByteBuffer.allocate(256).putLong(System.nanoTime()).array();
      switch (this) {
        case TRANSACTIONAL -> client.txn().execute(txn -> txn.put(key, value));
        case RAW -> client.raw().put(key, value);
      }
    }

    /// When the probe's current value was written.
    Optional<Long> probeNanos(CairnClient client) {
      var value = this == RAW ? client.raw().get(PROBE) : client.txn().snapshot().get(PROBE);
      return value.map(bytes -> ByteBuffer.wrap(bytes).getLong());
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Override
  protected void measure(Workspace workspace) throws IOException, InterruptedException {
    var flags = STORE_FLAGS + " --set storage.api-version=2 --set storage.enable-ttl=true";
    var from = CairnCluster.start(workspace, "", flags);
    try (var second = new Workspace();
        var primary = connect(from)) {
      var peaks =
          Map.of(
              Kind.TRANSACTIONAL,
              peak(Kind.TRANSACTIONAL, primary),
              Kind.RAW,
              peak(Kind.RAW, primary));
      var to = new CairnCluster(second);
      to.startPd(1, "--set replication.max-replicas=" + standbyStores);
      to.startStores(standbyStores, flags, Map.of());
      second.startServer(
          "replicate",
          Commands.cairn("replicate --from %s --to %s".formatted(from.pd(), to.pd())),
          Map.of());
      try (var standby = connect(to)) {
        for (var kind : Kind.values()) {
          double rate = peaks.getOrDefault(kind, 0.0) / 2;
          follow("warm-up", kind, primary, standby, rate);
          follow("half of the peak", kind, primary, standby, rate);
        }
      }
    }
  }

  private static CairnClient connect(CairnCluster cluster) {
    return CairnClient.builder(cluster.pd()).keyspace("DEFAULT").connect();
  }

  /// The best of three phases, of which the first ones warm the servers up.
  private double peak(Kind kind, CairnClient primary) {
    double peak =
        IntStream.range(0, 3).mapToDouble(_ -> write(kind, primary, 0)).max().orElseThrow();
    System.out.printf("%s, no standby: peak %.0f/s%n", kind, peak);
    return peak;
  }

  private void follow(String name, Kind kind, CairnClient primary, CairnClient standby, double rate)
      throws IOException, InterruptedException {
    catchUp(kind, primary, standby);
    var lags = new Histogram(3);
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var load =
          CompletableFuture.supplyAsync(
              () -> write(kind, primary, (long) (WRITERS * 1e9 / rate)), threads);
      while (!load.isDone()) {
        kind.put(primary, PROBE);
        long written = kind.probeNanos(standby).orElseThrow();
        lags.recordValue(System.nanoTime() - written);
        Thread.sleep(PROBE_INTERVAL);
      }
      System.out.printf(
          "%s, %s: %.0f/s of %.0f/s, lag p50 %.0f ms, p99 %.0f ms, max %.0f ms%n",
          kind,
          name,
          load.join(),
          rate,
          lags.getValueAtPercentile(50) / 1e6,
          lags.getValueAtPercentile(99) / 1e6,
          lags.getMaxValue() / 1e6);
    }
  }

  /// Writes the probe until one has arrived within a second.
  private static void catchUp(Kind kind, CairnClient primary, CairnClient standby)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (kind.probeNanos(standby).filter(written -> secondsSince(written) < 1).isEmpty()) {
      if (secondsSince(start) > CATCH_UP_TIMEOUT.toSeconds()) {
        throw new IOException("the standby has not caught up");
      }
      kind.put(primary, PROBE);
      Thread.sleep(PROBE_INTERVAL);
    }
  }

  /// Returns the writes per second. Each writer starts one every `pauseNanos`, or without a pause.
  private double write(Kind kind, CairnClient client, long pauseNanos) {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var counts =
          IntStream.range(0, WRITERS)
              .mapToObj(writer ->
                  CompletableFuture.supplyAsync(
                      () -> write(kind, client, writer, pauseNanos), threads))
              .toList();
      return counts.stream().mapToDouble(CompletableFuture::join).sum() / seconds;
    }
  }

  private int write(Kind kind, CairnClient client, int writer, long pauseNanos) {
    long start = System.nanoTime() + pauseNanos * writer / WRITERS;
    int count = 0;
    for (; secondsSince(start) < seconds; count++) {
      LockSupport.parkNanos(start + count * pauseNanos - System.nanoTime());
      var key = "load/" + ThreadLocalRandom.current().nextInt(KEYS / WRITERS) + "/" + writer;
      kind.put(client, key.getBytes(StandardCharsets.UTF_8));
    }
    return count;
  }
}
