package dev.cairn.cli.backup;

import dev.cairn.backup.cluster.ProgressListener;
import dev.cairn.cli.terminal.Console;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Shows progress on standard error, with rate and ETA: redrawn in place on a terminal, otherwise
/// as one line every few seconds. Thread-safe.
final class ProgressBar implements ProgressListener, AutoCloseable {
  private static final int WIDTH = 24;
  private static final double MIB = 1 << 20;

  private final Console console;
  private final boolean inPlace;
  private final LongSupplier nanoTime;
  private final long intervalNanos;
  private String phase = "";
  private long total;
  private long done;
  private long bytes;
  private long startNanos;
  private long shownNanos;

  ProgressBar(Console console) {
    this(console, Console.isTerminal(), System::nanoTime);
  }

  ProgressBar(Console console, boolean inPlace, LongSupplier nanoTime) {
    this.console = console;
    this.inPlace = inPlace;
    this.nanoTime = nanoTime;
    this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(inPlace ? 200 : 5000);
  }

  @Override
  public synchronized void begin(String name, long totalUnits) {
    endPhase();
    phase = name;
    total = totalUnits;
    done = 0;
    bytes = 0;
    startNanos = nanoTime.getAsLong();
    shownNanos = startNanos;
  }

  @Override
  public synchronized void advance(long units, long movedBytes) {
    done += units;
    bytes += movedBytes;
    if (nanoTime.getAsLong() - shownNanos >= intervalNanos) {
      show(inPlace ? "" : "\n");
    }
  }

  @Override
  public void close() {
    endPhase();
  }

  /// Ends the current phase with its last line.
  synchronized void endPhase() {
    if (!phase.isEmpty()) {
      show("\n");
      phase = "";
    }
  }

  private void show(String end) {
    shownNanos = nanoTime.getAsLong();
    double seconds = Math.max(1e-3, (shownNanos - startNanos) / 1e9);
    double share = total == 0 ? 1 : Math.min(1, (double) done / total);
    int filled = (int) (share * WIDTH);
    long left = share == 0 ? 0 : Math.round(seconds * (1 - share) / share);
    var eta = share == 0 ? "-:--" : "%d:%02d".formatted(left / 60, left % 60);
    var line =
        String.format(
            Locale.ROOT,
            "%-10s [%s%s] %3d%%  %,.1f MiB  %,.1f MiB/s  ETA %s",
            phase,
            "#".repeat(filled),
            "-".repeat(WIDTH - filled),
            (int) (share * 100),
            bytes / MIB,
            bytes / MIB / seconds,
            eta);
    console.err().print((inPlace ? "\r\033[K" : "") + line + end);
    console.err().flush();
  }
}
