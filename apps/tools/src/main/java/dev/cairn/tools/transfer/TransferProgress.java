package dev.cairn.tools.transfer;

import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;

/// Counts transferred pairs and reports them at intervals. Not thread-safe.
public final class TransferProgress {
  private static final long INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();

  private final String verb;
  private final Consumer<String> report;
  private final long startNanos = System.nanoTime();
  private long reportedNanos = startNanos;
  private long pairs;
  private long bytes;
  private long expired;

  /// Reports lines that contain `verb`, such as "exported".
  public TransferProgress(String verb, Consumer<String> report) {
    this.verb = verb;
    this.report = report;
  }

  long pairs() {
    return pairs;
  }

  void add(ExportLine.Pair pair) {
    pairs++;
    bytes += pair.size();
    long now = System.nanoTime();
    if (now - reportedNanos >= INTERVAL_NANOS) {
      reportedNanos = now;
      report.accept(summary() + " so far");
    }
  }

  void addExpired(int count) {
    expired += count;
  }

  /// Reports the totals.
  public void finish() {
    report.accept(summary() + (expired == 0 ? "" : "; skipped " + expired + " that had expired"));
  }

  private String summary() {
    return String.format(
        Locale.ROOT,
        "%s %d pairs (%.1f MiB) in %.0f s",
        verb,
        pairs,
        bytes / (double) (1 << 20),
        (System.nanoTime() - startNanos) / 1e9);
  }
}
