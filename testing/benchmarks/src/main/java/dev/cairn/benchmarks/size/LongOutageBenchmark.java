package dev.cairn.benchmarks.size;

import dev.cairn.benchmarks.harness.Benchmark.Positive;
import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Endpoint;
import dev.cairn.benchmarks.harness.FixedRate;
import dev.cairn.benchmarks.harness.Load;
import dev.cairn.benchmarks.harness.Program;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.harness.WorkspaceBenchmark;
import dev.cairn.benchmarks.overload.Operations;
import dev.cairn.client.CairnClient;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Offers half the peak rate of [Operations#mixed]. One of three stores is dead for the middle half
/// of the time. Fails if a call fails outside the failover.
@Command(
    name = "long-outage",
    description = "Failed calls and resource usage while a store is dead for long.")
public final class LongOutageBenchmark extends WorkspaceBenchmark {
  private static final int PEAK_CALLERS = 128;
  private static final int WARM_UP_SECONDS = 60;
  private static final int PEAK_SECONDS = 15;
  private static final Duration FAILOVER = Duration.ofSeconds(10);
  private static final int FAILURES_SHOWN = 10;

  private final AtomicLong failuresInFailover = new AtomicLong();
  private final AtomicLong otherFailures = new AtomicLong();
  private volatile long failoverEndNanos = System.nanoTime();

  @Option(names = "--minutes", converter = Positive.class, description = "Length of the outage.")
  private int outageMinutes = 30;

  @Override
  protected void measure(Workspace workspace) throws IOException, InterruptedException {
    var cluster = CairnCluster.start(workspace, "", "--set memory-usage-limit=2GiB");
    cluster.run("ctl split --txn a b r w w2 w3 w4");
    var victim = cluster.stores().getFirst().process();
    try (var client = CairnClient.connect(cluster.pd())) {
      Operations.load(client);
      double rate = peakRate(client) / 2;
      System.out.printf("offering %,.0f calls a second%n", rate);
      for (int minute = 0; minute < 2 * outageMinutes; minute++) {
        if (minute == outageMinutes / 2) {
          // Delayed, so that calls are in flight.
          CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(() -> kill(victim));
        } else if (minute == outageMinutes / 2 + outageMinutes) {
          victim.start();
        }
        offerForOneMinute(client, rate, minute);
        printUsage(cluster);
      }
    }
    System.out.println(cluster.awaitConsistent());
    if (otherFailures.get() > 0) {
      throw new IOException(otherFailures + " calls failed outside the failover");
    }
  }

  private static double peakRate(CairnClient client) throws InterruptedException {
    var calls = new AtomicLong();
    try (var _ =
        new Load(
            PEAK_CALLERS,
            Load.keys(),
            _ -> {
              Operations.mixed(client);
              calls.incrementAndGet();
            })) {
      sleepSeconds(WARM_UP_SECONDS);
      calls.set(0);
      sleepSeconds(PEAK_SECONDS);
      return (double) calls.get() / PEAK_SECONDS;
    }
  }

  private void kill(Program victim) {
    failoverEndNanos = System.nanoTime() + FAILOVER.toNanos();
    victim.kill();
  }

  private void offerForOneMinute(CairnClient client, double rate, int minute) {
    var latencies =
        FixedRate.offer(
            rate,
            60,
            _ -> CompletableFuture.runAsync(() -> call(client), Thread::startVirtualThread));
    System.out.printf(
        "minute %d: p99 %.0f ms, max %.0f ms; failed so far: %s in the failover, %s others%n",
        minute + 1,
        latencies.getValueAtPercentile(99) / 1e6,
        latencies.getMaxValue() / 1e6,
        failuresInFailover,
        otherFailures);
  }

  private void call(CairnClient client) {
    try {
      Operations.mixed(client);
    } catch (RuntimeException e) {
      var failures = System.nanoTime() - failoverEndNanos < 0 ? failuresInFailover : otherFailures;
      if (failures.incrementAndGet() <= FAILURES_SHOWN) {
        System.out.println("  " + e);
      }
    }
  }

  private static void printUsage(CairnCluster cluster) throws IOException {
    var pd = cluster.pdMembers().getFirst();
    System.out.printf("  %-7s %5d MiB, %3d threads%n", pd.name(), pd.residentMib(), pd.threads());
    for (var store : cluster.stores()) {
      var process = store.process();
      if (!store.status().answers("/ready")) {
        System.out.printf("  %-7s not ready%n", process.name());
        continue;
      }
      var metrics = store.status().get("/metrics");
      System.out.printf(
          "  %-7s %5d MiB, %3d threads, %4.0f descriptors, %5.0f MiB of Raft log%n",
          process.name(),
          process.residentMib(),
          process.threads(),
          Endpoint.metric(metrics, "process_open_fds"),
          Endpoint.metric(metrics, "cairn_raft_log_bytes") / (1 << 20));
    }
  }
}
