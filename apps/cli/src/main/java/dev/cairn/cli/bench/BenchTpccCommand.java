package dev.cairn.cli.bench;

import static dev.cairn.base.error.InvalidInput.requireValid;

import dev.cairn.base.config.DurationText;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.Transactions;
import dev.cairn.tools.bench.TpccRun;
import dev.cairn.tools.bench.tpcc.Terminal;
import dev.cairn.tools.bench.tpcc.TpccConsistencyCheck;
import dev.cairn.tools.bench.tpcc.TpccLoader;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn bench tpcc`.
@Command(
    name = "tpcc",
    sortOptions = false,
    description = {
      "Runs the TPC-C benchmark as key-value transactions.",
      "",
      "Loads the tables (100 MB and 530,000 rows per warehouse), runs terminals without think"
          + " time, then checks that the tables are consistent. tpmC is New-Order transactions"
          + " per minute. All keys start with 'tpcc/'; data from an earlier run is replaced.",
      "",
      "Every payment updates one warehouse row and one district row. By default these are"
          + " locked before they are read, so transactions queue for them. With --optimistic,"
          + " conflicting transactions retry instead.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn bench tpcc --warehouses 2 --duration 10m",
      "  cairn bench tpcc --warehouses 4 --prepare-only",
      "  cairn bench tpcc --no-prepare --threads 32     reuse the loaded warehouses",
      "",
      "Exit codes: 0 the tables are consistent, 1 they are not or no New-Order committed."
    })
public final class BenchTpccCommand extends CliCommand {
  private static final int LOAD_THREADS_MIN = 16;
  private static final int PROGRESS_SECONDS = 5;

  @Mixin private final ClusterFlags flags = new ClusterFlags();

  @Option(
      names = "--warehouses",
      paramLabel = "N",
      description = "Number of warehouses. Default: 1.")
  private int warehouses = 1;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "Number of concurrent terminals, spread over the warehouses. Default: 16.")
  private int threads = 16;

  @Option(names = "--duration", paramLabel = "TIME", description = "Measurement time. Default: 1m.")
  private String duration = "1m";

  @Option(names = "--prepare-only", description = "Load the tables and exit.")
  private boolean prepareOnly;

  @Option(
      names = "--no-prepare",
      description = "Skip loading and use the tables from the last run.")
  private boolean noPrepare;

  @Option(
      names = "--optimistic",
      description = "Use optimistic transactions, which retry after a conflict.")
  private boolean optimistic;

  @Option(names = "--quiet", description = "Do not print progress every second.")
  private boolean quiet;

  @Override
  public Integer call() throws InterruptedException {
    requireValid(warehouses >= 1 && threads >= 1, "--warehouses and --threads must be at least 1");
    if (prepareOnly && noPrepare) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, "--prepare-only and --no-prepare cannot be combined");
    }
    var time = BenchOptions.duration(duration);
    // Its keys have no keyspace.
    try (var client = flags.clientBuilderForLoad().apiVersion(ApiVersion.V1).connect()) {
      if (!noPrepare) {
        prepare(client.txn());
      }
      return prepareOnly ? Exit.OK : measure(client.txn(), time);
    }
  }

  private void prepare(Transactions client) {
    var population = new TpccLoader(client, warehouses);
    long startNanos = System.nanoTime();
    runWithProgress(population::rows, () -> population.load(Math.max(threads, LOAD_THREADS_MIN)));
    double took = (System.nanoTime() - startNanos) / 1e9;
    note(
        "wrote %,d rows in %.1f s: %,.0f rows/s"
            .formatted(population.rows(), took, population.rows() / took));
  }

  private void runWithProgress(LongSupplier rows, Runnable work) {
    try (var reporter = Executors.newSingleThreadScheduledExecutor()) {
      var _ =
          reporter.scheduleAtFixedRate(
              () -> printProgress("%,12d rows written".formatted(rows.getAsLong())),
              PROGRESS_SECONDS,
              PROGRESS_SECONDS,
              TimeUnit.SECONDS);
      try {
        work.run();
      } finally {
        reporter.shutdownNow();
      }
    }
  }

  private void printProgress(String line) {
    if (!quiet) {
      note(line);
    }
  }

  private int measure(Transactions client, Duration time) throws InterruptedException {
    int warehouseCount = TpccLoader.warehouses(client);
    if (warehouseCount == 0) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "no warehouses found; run without --no-prepare to load them");
    }
    var run = new TpccRun();
    run.runFor(terminals(client, warehouseCount), time, this::printProgress);
    say(
        "TPC-C: %d warehouses, %d threads, %s, %s"
            .formatted(
                warehouseCount,
                threads,
                DurationText.of(time),
                optimistic ? "optimistic" : "locking"));
    run.report().forEach(this::say);
    printProgress("checking the consistency of all tables");
    var violations = TpccConsistencyCheck.run(client, warehouseCount, threads);
    TpccConsistencyCheck.lines(violations).forEach(this::say);
    var loss = run.dataLoss();
    if (loss != null) {
      throw loss;
    }
    return violations.isEmpty() && run.tpmC() > 0 ? Exit.OK : Exit.FAILED;
  }

  private List<Terminal> terminals(Transactions client, int warehouseCount) {
    var random = new SplittableRandom();
    return IntStream.range(0, threads)
        .mapToObj(i ->
            new Terminal(
                client, !optimistic, random.split(), 1 + i % warehouseCount, warehouseCount))
        .toList();
  }
}
