package dev.cairn.cli.bench;

import dev.cairn.base.config.DurationText;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.internal.RemoteTxnCluster;
import dev.cairn.client.txn.TxnClient;
import dev.cairn.client.txn.TxnConfig;
import dev.cairn.tools.bench.TpccRun;
import dev.cairn.tools.bench.tpcc.Audit;
import dev.cairn.tools.bench.tpcc.Population;
import dev.cairn.tools.bench.tpcc.Terminal;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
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
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "TPC-C: a wholesaler's orders, payments and deliveries, as transactions over keys and values.",
      "",
      "Fills the tables (100 MB and 530,000 rows a warehouse), lets users work without a pause, and"
          + " checks at the end that all tables agree with each other. tpmC is the number of"
          + " New-Orders a minute. All keys begin with 'tpcc/'; what an earlier run has left there is"
          + " replaced.",
      "",
      "Each warehouse and each district is one row that every payment changes. They are locked"
          + " before they are read, so that users queue for them; with --optimistic all go ahead, and"
          + " all but one must begin anew.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn bench tpcc --warehouses 2 --duration 10m",
      "  cairn bench tpcc --warehouses 4 --prepare-only",
      "  cairn bench tpcc --no-prepare --threads 32     with the warehouses that are there",
      "",
      "Exit codes: 0 all tables agree, 1 they do not, or nothing was done."
    })
public final class BenchTpccCommand implements Callable<Integer> {
  private static final int PREPARING_MIN = 16;
  private static final int TELL_SECONDS = 5;

  private final Console console;

  @Mixin private final ClusterFlags flags = new ClusterFlags();

  @Option(names = "--warehouses", paramLabel = "N", description = "Default: 1.")
  private int warehouses = 1;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "How many users work at once, spread over the warehouses. Default: 16.")
  private int threads = 16;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description = "How long they work. Default: 1m.")
  private String duration = "1m";

  @Option(names = "--prepare-only", description = "Fill the tables and no more.")
  private boolean prepareOnly;

  @Option(
      names = "--no-prepare",
      description = "Go on with the tables as the last run has left them.")
  private boolean noPrepare;

  @Option(
      names = "--optimistic",
      description = "Lock no rows before they are read, and try again after a conflict.")
  private boolean optimistic;

  @Option(names = "--quiet", description = "No line each second.")
  private boolean quiet;

  BenchTpccCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws InterruptedException {
    if (warehouses < 1 || threads < 1) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, "--warehouses and --threads take 1 or more");
    }
    if (prepareOnly && noPrepare) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, "--prepare-only and --no-prepare leave nothing to do");
    }
    Duration time;
    try {
      time = DurationText.parse(duration);
    } catch (IllegalArgumentException wrong) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, String.valueOf(wrong.getMessage()), wrong);
    }
    try (var cluster = flags.connectForLoad();
        var port = new RemoteTxnCluster(cluster)) {
      var client = RemoteTxnCluster.client(port, TxnConfig.DEFAULT.withPatience(flags.timeout()));
      if (!noPrepare) {
        prepare(client);
      }
      return prepareOnly ? Exit.OK : measure(client, time);
    }
  }

  private void prepare(TxnClient client) {
    var population = new Population(client, warehouses);
    long begun = System.nanoTime();
    telling(population::rows, () -> population.load(Math.max(threads, PREPARING_MIN)));
    double took = (System.nanoTime() - begun) / 1e9;
    console.note(
        "wrote %,d rows in %.1f s: %,.0f rows/s"
            .formatted(population.rows(), took, population.rows() / took));
  }

  private void telling(LongSupplier rows, Runnable work) {
    try (var teller = Executors.newSingleThreadScheduledExecutor()) {
      var _ =
          teller.scheduleAtFixedRate(
              () -> note("%,12d rows are written".formatted(rows.getAsLong())),
              TELL_SECONDS,
              TELL_SECONDS,
              TimeUnit.SECONDS);
      try {
        work.run();
      } finally {
        teller.shutdownNow();
      }
    }
  }

  private void note(String line) {
    if (!quiet) {
      console.note(line);
    }
  }

  private int measure(TxnClient client, Duration time) throws InterruptedException {
    int there = Population.warehouses(client);
    if (there == 0) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "there is no warehouse: leave out --no-prepare");
    }
    var run = new TpccRun();
    run.go(terminals(client, there), time, this::note);
    console.say(
        "TPC-C: %d warehouses, %d threads, %s, %s"
            .formatted(
                there, threads, DurationText.of(time), optimistic ? "optimistic" : "locking"));
    run.report().forEach(console::say);
    note("reading all tables to check them");
    var broken = Audit.run(client, there, threads);
    Audit.lines(broken).forEach(console::say);
    var loss = run.loss();
    if (loss != null) {
      throw loss;
    }
    return broken.isEmpty() && run.tpmC() > 0 ? Exit.OK : Exit.FAILED;
  }

  private List<Terminal> terminals(TxnClient client, int there) {
    var random = new SplittableRandom();
    return IntStream.range(0, threads)
        .mapToObj(i -> new Terminal(client, !optimistic, random.split(), 1 + i % there, there))
        .toList();
  }
}
