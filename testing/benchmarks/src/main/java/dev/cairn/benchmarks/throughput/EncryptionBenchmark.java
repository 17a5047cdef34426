package dev.cairn.benchmarks.throughput;

import dev.cairn.benchmarks.harness.Benchmark;
import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Sustained puts, and gets that miss the block cache, on new clusters that alternate between
/// plaintext and AES-256. The operating system's page cache is not limited, so no disk wait hides
/// the cost of decryption.
@Command(name = "encryption", description = "The cost of encryption at rest.")
public final class EncryptionBenchmark extends Benchmark {
  private static final String STORE_FLAGS = "--set memory-usage-limit=1GiB";

  @Option(
      names = "--rounds",
      converter = Positive.class,
      description = "Rounds with and without encryption.")
  private int rounds = 3;

  @Option(
      names = "--seconds",
      converter = Positive.class,
      description = "Length of the measurement of puts. Gets and warm-ups take half as long.")
  private int seconds = 30;

  @Option(
      names = "--keys",
      converter = Positive.class,
      description = "Number of keys, with values of 1 KiB.")
  private int keys = 250_000;

  private record Rates(double puts, double gets) {}

  @Override
  protected void run() throws IOException, InterruptedException {
    for (int round = 1; round <= rounds; round++) {
      var plain = measure("plaintext");
      var encrypted = measure("aes256-ctr");
      System.out.printf(
          "round %d: encrypted / plaintext: puts %.2f, gets %.2f%n",
          round, encrypted.puts / plain.puts, encrypted.gets / plain.gets);
    }
  }

  private Rates measure(String method) throws IOException, InterruptedException {
    try (var workspace = new Workspace()) {
      Files.writeString(workspace.directory().resolve("master.key"), "5a".repeat(32));
      Files.writeString(
          workspace.directory().resolve("encryption.toml"),
          """
          [security.encryption]
          data-encryption-method = "%s"
          master-key = { type = "file", path = "master.key" }
          """
              .formatted(method));
      var config = "--config encryption.toml";
      var cluster = CairnCluster.start(workspace, config, config + " " + STORE_FLAGS);
      var data = " --value-size 1024 --keys " + keys;
      var load = "--batch --callers 256 --pd " + cluster.pd() + data;
      int half = Math.ceilDiv(seconds, 2);
      cluster.run("bench raw --fill 256 --callers 4" + data);
      var puts = BenchRun.of(workspace, half, seconds, load);

      // Empties the memtables, and leaves a cache for the indexes and a few percent of the data.
      for (var store : cluster.stores()) {
        cluster.run("ctl --host " + store.address() + " compact");
      }
      cluster.run("ctl config set --store all rocksdb.write-buffer-limit 8MiB");
      cluster.run("ctl config set --store all storage.block-cache.capacity 16MiB");
      var gets = BenchRun.of(workspace, half, half, load + " --gets 100");
      System.out.printf("%-10s puts %s; gets %s%n", method, describe(puts), describe(gets));
      return new Rates(puts.perSecond(), gets.perSecond());
    }
  }

  private static String describe(BenchRun run) {
    return "%,.0f/s, %.1f µs of server CPU, errors %s"
        .formatted(run.perSecond(), run.sample().serverMicros(), run.errors());
  }
}
