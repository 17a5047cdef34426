package dev.cairn.benchmarks.operations;

import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Usage;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.harness.WorkspaceBenchmark;
import dev.cairn.client.CairnClient;
import dev.cairn.client.ChangeSet;
import dev.cairn.client.Range;
import dev.cairn.client.Watch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.HdrHistogram.Recorder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Transactions that put one value of 256 bytes, with and without a watch of all their keys. Each
/// value begins with the time just before its commit was sent.
@Command(name = "feed", description = "Cost and latency of a change feed, and idle watchers.")
public final class FeedBenchmark extends WorkspaceBenchmark {
  private static final int WRITERS = 32;
  private static final int KEYS_PER_WRITER = 1_000;
  private static final int IDLE_WATCHERS = 1_000;

  @Option(names = "--seconds", converter = Positive.class, description = "Length of each phase.")
  private int seconds = 15;

  @Override
  protected void measure(Workspace workspace) throws IOException, InterruptedException {
    var cluster = CairnCluster.start(workspace, "", "--set memory-usage-limit=1GiB");
    try (var client = CairnClient.connect(cluster.pd())) {
      for (int round = 0; round < 5; round++) {
        watched("warm-up", client, 0);
      }
      double peak = 0;
      for (int round = 0; round < 3; round++) {
        double alone = write(client, 0);
        peak = Math.max(peak, alone);
        System.out.printf("no feed: %.0f/s%n", alone);
        watched("one feed", client, 0);
      }
      watched("half of the peak", client, (long) (WRITERS * 1e9 / (peak / 2)));
      idle(cluster, client);
    }
  }

  private void watched(String name, CairnClient client, long pauseNanos) {
    var latencies = new Recorder(3);
    var afterScan = new Recorder(3);
    var firstNanos = new AtomicLong();
    var end = new AtomicLong(Long.MAX_VALUE);
    try (var watch = client.watch(Range.prefix("load/"));
        var thread = Executors.newSingleThreadExecutor()) {
      var reader =
          CompletableFuture.runAsync(
              () -> {
                while (watch.checkpoint().orElseThrow() < end.get()) {
                  for (var change :
                      watch.poll(Duration.ofSeconds(1)).map(ChangeSet::changes).orElse(List.of())) {
                    long now = System.nanoTime();
                    long sent = ByteBuffer.wrap(change.value().orElseThrow()).getLong();
                    firstNanos.compareAndSet(0, now);
                    latencies.recordValue(now - sent);
                    if (sent - firstNanos.get() > 0) {
                      afterScan.recordValue(now - sent);
                    }
                  }
                }
              },
              thread);
      double rate;
      try {
        rate = write(client, pauseNanos);
      } finally {
        end.set(client.txn().timestamp());
      }
      reader.join();
      var all = latencies.getIntervalHistogram();
      System.out.printf(
          "%s: %.0f/s, watched %d/s, p50 %.0f ms, p99 %.0f ms, p99 after the watch's scan %.0f ms%n",
          name,
          rate,
          all.getTotalCount() / seconds,
          all.getValueAtPercentile(50) / 1e6,
          all.getValueAtPercentile(99) / 1e6,
          afterScan.getIntervalHistogram().getValueAtPercentile(99) / 1e6);
    }
  }

  /// Returns the transactions per second. Each writer starts one every `pauseNanos`, or without a
  /// pause.
  private double write(CairnClient client, long pauseNanos) {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var counts =
          IntStream.range(0, WRITERS)
              .mapToObj(writer ->
                  CompletableFuture.supplyAsync(() -> write(client, writer, pauseNanos), threads))
              .toList();
      return counts.stream().mapToDouble(CompletableFuture::join).sum() / seconds;
    }
  }

  private int write(CairnClient client, int writer, long pauseNanos) {
    long start = System.nanoTime() + pauseNanos * writer / WRITERS;
    int count = 0;
    for (; System.nanoTime() - start < seconds * 1_000_000_000L; count++) {
      LockSupport.parkNanos(start + count * pauseNanos - System.nanoTime());
      var key = ("load/" + writer + "/" + count % KEYS_PER_WRITER).getBytes(StandardCharsets.UTF_8);
      client
          .txn()
          .execute(
              txn -> txn.put(key, ByteBuffer.allocate(256).putLong(System.nanoTime()).array()));
    }
    return count;
  }

  /// All watch one Region, and so one store. Each must get a change before and after the pause.
  private void idle(CairnCluster cluster, CairnClient client)
      throws IOException, InterruptedException {
    var stores = cluster.stores().stream().map(CairnCluster.Store::process).toList();
    System.out.println("without watchers:");
    Usage.printOver(seconds, stores);
    var woken = new Semaphore(0);
    var watches =
        IntStream.range(0, IDLE_WATCHERS)
            .mapToObj(i -> client.watch(Range.prefix("idle/" + i + "/")))
            .toList();
    watches.forEach(
        watch -> Thread.startVirtualThread(() -> watch.forEachRemaining(_ -> woken.release())));
    wakeAll(client, woken);
    Usage.printOver(seconds, stores);
    wakeAll(client, woken);
    System.out.println("peak resident MiB: " + cluster.peakResidentMib());
    watches.forEach(Watch::close);
  }

  private static void wakeAll(CairnClient client, Semaphore woken)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    client
        .txn()
        .execute(
            txn -> IntStream.range(0, IDLE_WATCHERS).forEach(i -> txn.put("idle/" + i + "/", "x")));
    if (!woken.tryAcquire(IDLE_WATCHERS, 1, TimeUnit.MINUTES)) {
      throw new IOException("only " + woken.availablePermits() + " watchers got their change");
    }
    System.out.printf(
        "%d watchers got a change in %.0f ms%n", IDLE_WATCHERS, (System.nanoTime() - start) / 1e6);
  }
}
