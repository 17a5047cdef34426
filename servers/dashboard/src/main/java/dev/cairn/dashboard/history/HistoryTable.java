package dev.cairn.dashboard.history;

import java.time.Duration;

/// The parts of the history, each with its own limits.
enum HistoryTable {
  SERIES(Duration.ofSeconds(5), Duration.ofHours(24)),
  HEAT_FINE(Duration.ofSeconds(10), Duration.ofMinutes(15)),
  HEAT_MEDIUM(Duration.ofMinutes(1), Duration.ofHours(2)),
  HEAT_COARSE(Duration.ofMinutes(6), Duration.ofHours(24)),
  EVENTS(2_000),
  /// Apart from the other events, so that a long rebalancing does not displace a failure.
  LEADER_MOVES(2_000),
  RECOVERIES(5_000);

  private final long stepMillis;
  private final long retentionMillis;
  private final int entriesMax;

  HistoryTable(Duration step, Duration retention) {
    this.stepMillis = step.toMillis();
    this.retentionMillis = retention.toMillis();
    this.entriesMax = Math.toIntExact(retention.dividedBy(step)) + 2;
  }

  HistoryTable(int entriesMax) {
    this.stepMillis = 1;
    this.retentionMillis = Duration.ofHours(24).toMillis();
    this.entriesMax = entriesMax;
  }

  /// The time that one entry covers.
  long stepMillis() {
    return stepMillis;
  }

  long retentionMillis() {
    return retentionMillis;
  }

  int entriesMax() {
    return entriesMax;
  }

  /// The start of the step that contains `time`.
  long stepStart(long time) {
    return time - Math.floorMod(time, stepMillis);
  }
}
