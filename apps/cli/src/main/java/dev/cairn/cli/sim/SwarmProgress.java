package dev.cairn.cli.sim;

import dev.cairn.cli.terminal.Console;
import dev.cairn.sim.run.SimulationResult;
import java.util.Locale;

/// Prints a swarm's progress at intervals. Thread-safe.
final class SwarmProgress {
  private final Console console;
  private final long every;
  private final long begunNanos = System.nanoTime();
  private long runs;
  private long operations;
  private long unknown;
  private long transactions;
  private long faults;
  private long elections;
  private long virtualNanos;

  SwarmProgress(Console console, long every) {
    this.console = console;
    this.every = every;
  }

  synchronized void onRunFinished(SimulationResult result) {
    var stats = result.stats();
    runs++;
    operations += stats.operations();
    unknown += stats.unknown();
    transactions += stats.transactions();
    faults += stats.faults();
    elections += stats.elections();
    virtualNanos += stats.virtualNanos();
    if (runs % every == 0) {
      console.note(
          String.format(
              Locale.ROOT,
              "  %,d seeds in %.0f s, %.1f h of virtual time: %s, %,d faults, %,d leaders",
              runs,
              (System.nanoTime() - begunNanos) / 1e9,
              virtualNanos / 3600e9,
              work(),
              faults,
              elections));
    }
  }

  private String work() {
    return transactions == 0
        ? String.format(
            Locale.ROOT, "%,d operations (%,d with unknown outcome)", operations, unknown)
        : String.format(Locale.ROOT, "%,d transactions", transactions);
  }
}
