package dev.cairn.net.ready;

import dev.cairn.base.env.Clock;
import java.time.Duration;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the state of one check and computes the delay before its next run.
///
/// After a run that throws or times out, the delay doubles, up to 30 s, to spare the broken
/// component. A "not ready" result causes no backoff.
///
/// Confined to the loop of [Readiness].
final class CheckState {
  private static final Logger log = LoggerFactory.getLogger(CheckState.class);
  private static final Duration BACKOFF_MAX = Duration.ofSeconds(30);

  /// A failing check runs at least this often, as a caller may be waiting for it to pass.
  private static final Duration NOT_READY_INTERVAL_MAX = Duration.ofSeconds(1);

  /// A shorter "not ready" is not logged: each split leaves a Region without a leader for a moment.
  private static final Duration WARN_AFTER = Duration.ofSeconds(5);

  private static final int DOUBLINGS_MAX = 8;

  private final ReadyCheck check;
  private final Clock clock;
  private CheckReport report;
  private long startNanos;
  private long runCount;
  private boolean running;
  private long changedNanos;
  private boolean hasWarned;

  CheckState(ReadyCheck check, Clock clock) {
    this.check = check;
    this.clock = clock;
    this.report =
        new CheckReport(
            check, false, false, clock.wallMillis(), 0, 0, 0, 0, "not checked yet", Map.of());
  }

  ReadyCheck check() {
    return check;
  }

  CheckReport report() {
    return report;
  }

  boolean isRunning() {
    return running;
  }

  /// Starts a run and returns its number.
  long startRun() {
    running = true;
    startNanos = clock.monotonicNanos();
    return ++runCount;
  }

  /// Whether that run is still in progress. Called when its timeout expires.
  boolean isStillRunning(long run) {
    return running && run == runCount;
  }

  void onTimeout() {
    recordFailure("the check timed out after " + check.timeout().toMillis() + " ms");
  }

  void onException(Throwable thrown) {
    running = false;
    recordFailure("the check failed: " + thrown);
  }

  private void recordFailure(String message) {
    updateReport(CheckResult.notReady(message), report.failures() + 1);
  }

  void onResult(CheckResult finding) {
    running = false;
    updateReport(finding, 0);
  }

  private void updateReport(CheckResult finding, int failures) {
    long now = clock.wallMillis();
    var previous = report;
    boolean changed = finding.isReady() != previous.isReadyNow();
    report =
        new CheckReport(
            check,
            previous.hasBeenReady() || finding.isReady(),
            finding.isReady(),
            changed ? now : previous.sinceMillis(),
            finding.isReady() ? now : previous.lastHealthyMillis(),
            now,
            (clock.monotonicNanos() - startNanos) / 1_000,
            failures,
            finding.message(),
            finding.details());
    if (changed) {
      changedNanos = clock.monotonicNanos();
    }
    if (previous.hasBeenReady()) {
      logChange(finding);
    }
  }

  /// Whether the current failure has been logged.
  boolean hasWarned() {
    return hasWarned;
  }

  private boolean isWorthAWarning() {
    return report.failures() > 0 || clock.monotonicNanos() - changedNanos >= WARN_AFTER.toNanos();
  }

  private void logChange(CheckResult finding) {
    if (finding.isReady()) {
      if (hasWarned) {
        hasWarned = false;
        log.atInfo().addKeyValue("check", check.name()).log("readiness check passes again");
      }
    } else if (!hasWarned && isWorthAWarning()) {
      hasWarned = true;
      log.atWarn()
          .addKeyValue("check", check.name())
          .addKeyValue("grade", check.grade())
          .addKeyValue("reason", finding.message())
          .log("readiness check failed; see the reason, and /ready?verbose for all checks");
    }
  }

  /// The delay before the next run.
  Duration nextDelay() {
    var interval = check.interval();
    if (report.failures() == 0) {
      boolean isLong = interval.compareTo(NOT_READY_INTERVAL_MAX) > 0;
      return isLong && !report.isReadyNow() ? NOT_READY_INTERVAL_MAX : interval;
    }
    var backoff = interval.multipliedBy(1L << Math.min(report.failures(), DOUBLINGS_MAX));
    return backoff.compareTo(BACKOFF_MAX) < 0 ? backoff : BACKOFF_MAX;
  }
}
