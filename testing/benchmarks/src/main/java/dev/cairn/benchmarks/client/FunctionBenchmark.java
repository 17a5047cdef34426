package dev.cairn.benchmarks.client;

import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.harness.WorkspaceBenchmark;
import dev.cairn.client.CairnClient;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// One counter under contention, and the first call after a deployment.
@Command(
    name = "functions",
    description = "add against a compare-and-swap loop, and the first call of a function.")
public final class FunctionBenchmark extends WorkspaceBenchmark {
  private static final int CLIENTS = 64;
  private static final String MODULE =
      """
      (module (import "cairn" "put" (func $put (param i32 i32 i32 i32 i32)))
        (memory 1) (data (i32.const 0) "k")
        (func (export "call")
          (call $put (i32.const 0) (i32.const 1) (i32.const 0) (i32.const 1) (i32.const 0))))
      """;

  @Option(names = "--seconds", converter = Positive.class, description = "Length of each phase.")
  private int seconds = 10;

  @Override
  protected void measure(Workspace workspace) throws IOException, InterruptedException {
    var cluster = CairnCluster.start(workspace, "", "--set memory-usage-limit=1GiB");
    try (var client = CairnClient.connect(cluster.pd())) {
      for (int round = 0; round < 4; round++) {
        double loop = rate(client, key -> swap(client, key));
        double add = rate(client, key -> client.functions().add(key, 1));
        System.out.printf(
            "compare-and-swap %.0f/s, add %.0f/s, ratio %.1f%n", loop, add, add / loop);
      }
      var file = Files.writeString(workspace.directory().resolve("put.wat"), MODULE);
      for (int i = 0; i < 5; i++) {
        var name = "put" + i;
        cluster.run("function deploy " + name + " " + file);
        double first = millis(client, name);
        double later =
            DoubleStream.generate(() -> millis(client, name)).limit(201).sorted().toArray()[100];
        System.out.printf(
            "first call %.2f ms, median of the next %.2f ms, ratio %.1f%n",
            first, later, first / later);
      }
    }
  }

  private static double millis(CairnClient client, String function) {
    long start = System.nanoTime();
    client.functions().call(function, "k", "");
    return (System.nanoTime() - start) / 1e6;
  }

  /// A failed swap returns the current value, so only the first attempt needs a read.
  private static void swap(CairnClient client, String key) {
    var seen = client.raw().get(key).orElseThrow();
    while (true) {
      var result = client.raw().compareAndSwap(key, seen, Long.toString(Long.parseLong(seen) + 1));
      if (result.swapped()) {
        return;
      }
      seen = result.previousString().orElseThrow();
    }
  }

  private double rate(CairnClient client, Consumer<String> increment) {
    client.raw().put("counter", "0");
    long start = System.nanoTime();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var counts =
          IntStream.range(0, CLIENTS)
              .mapToObj(_ ->
                  CompletableFuture.supplyAsync(
                      () -> {
                        long count = 0;
                        for (; System.nanoTime() - start < seconds * 1_000_000_000L; count++) {
                          increment.accept("counter");
                        }
                        return count;
                      },
                      threads))
              .toList();
      long total = counts.stream().mapToLong(CompletableFuture::join).sum();
      if (total != Long.parseLong(client.raw().get("counter").orElseThrow())) {
        throw new IllegalStateException("the counter differs from the " + total + " increments");
      }
      return total * 1e9 / (System.nanoTime() - start);
    }
  }
}
