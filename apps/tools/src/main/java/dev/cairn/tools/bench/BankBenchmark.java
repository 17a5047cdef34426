package dev.cairn.tools.bench;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.Transactions;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Runs concurrent transfers between accounts and checks that the total balance never changes.
public final class BankBenchmark {
  private final Transactions client;
  private final int callers;
  private final int accounts;
  private final Transfers kind;
  private final Consumer<String> progress;
  private final boolean quiet;

  /// The kind of transaction that a transfer is.
  ///
  /// @param lock whether it uses pessimistic locks
  /// @param extraRead whether it also reads a third account
  public record Transfers(boolean lock, boolean serializable, boolean extraRead) {}

  /// Creates a benchmark.
  ///
  /// @param quiet whether to omit the progress line of each second
  public BankBenchmark(
      Transactions client,
      int callers,
      int accounts,
      Transfers kind,
      Consumer<String> progress,
      boolean quiet) {
    this.client = client;
    this.callers = callers;
    this.accounts = accounts;
    this.kind = kind;
    this.progress = progress;
    this.quiet = quiet;
  }

  /// Runs for `time` and writes the results to `report`. Returns whether the total was always
  /// right. Throws [CairnException] if no transfer committed.
  public boolean run(Duration time, Consumer<String> report) throws InterruptedException {
    // The timestamp makes the keys unique to this run.
    var prefix = ByteString.copyFromUtf8("bench-bank/%d/".formatted(client.timestamp()));
    var load = new BankWorkload(client, prefix, accounts, kind);
    load.createAccounts();
    progress.accept("created %d accounts".formatted(accounts));
    var run = new Run(load);
    double seconds = run.runFor(time);
    long missing = load.missingBalance();
    OperationStats.table(
            List.of(
                new OperationStats("transfer", run.transfers, seconds),
                new OperationStats("sum", run.sums, seconds)))
        .forEach(report);
    boolean passed = missing == 0 && run.wrongSums.get() == 0;
    report.accept(
        passed
            ? "the total balance was always correct"
            : "TOTAL BALANCE WRONG: %d missing at the end, %d earlier checks failed"
                .formatted(missing, run.wrongSums.get()));
    if (passed) {
      OperationStats.requireSuccess(
          List.of(new OperationStats("transfer", run.transfers, seconds)));
      load.deleteAccounts();
    }
    return passed;
  }

  /// The transferring clients and one client that checks the total.
  private final class Run {
    private final BankWorkload load;
    private final LatencyRecorder transfers = new LatencyRecorder();
    private final LatencyRecorder sums = new LatencyRecorder();
    private final AtomicLong wrongSums = new AtomicLong();
    private final AtomicBoolean stopping = new AtomicBoolean();

    Run(BankWorkload load) {
      this.load = load;
    }

    double runFor(Duration time) throws InterruptedException {
      try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
        for (int i = 0; i < callers; i++) {
          threads.execute(() -> repeat(transfers, this::transfer));
        }
        threads.execute(() -> repeat(sums, this::sum));
        try {
          return ProgressTicker.runFor(time, this::printProgress);
        } finally {
          stopping.set(true);
        }
      }
    }

    private void repeat(LatencyRecorder recorder, Runnable work) {
      while (!stopping.get()) {
        try {
          work.run();
        } catch (CairnException failed) {
          wrongSums.addAndGet(failed.code() == ErrorCode.BUG ? 1 : 0);
          recorder.failure(String.valueOf(failed.getMessage()));
        }
      }
    }

    private void transfer() {
      long startNanos = System.nanoTime();
      switch (load.transfer()) {
        case COMMITTED -> transfers.success(System.nanoTime() - startNanos);
        case CONFLICT -> transfers.failure("conflict");
        case UNKNOWN -> transfers.failure("outcome unknown");
      }
    }

    private void sum() {
      long startNanos = System.nanoTime();
      if (load.missingBalance() != 0) {
        wrongSums.incrementAndGet();
      }
      sums.success(System.nanoTime() - startNanos);
    }

    private void printProgress(double since, double passed) {
      var done = transfers.takeInterval();
      long sumCount = sums.takeInterval().getTotalCount();
      if (!quiet) {
        progress.accept(
            String.format(
                Locale.ROOT,
                "%3.0f s %,8.0f transfers/s  p99 %6d µs  failed %d  sums %d, wrong %d",
                since,
                done.getTotalCount() / passed,
                done.getValueAtPercentile(99),
                transfers.failureCount(),
                sumCount,
                wrongSums.get()));
      }
    }
  }
}
