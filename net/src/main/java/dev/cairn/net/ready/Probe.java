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
final class Probe {
  private static final Logger LOG = LoggerFactory.getLogger(Probe.class);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(30);

  /// A failing check runs at least this often, as a caller may be waiting for it to pass.
  private static final Duration PAUSE_IN_TROUBLE_MAX = Duration.ofSeconds(1);

  private static final int DOUBLINGS_MAX = 8;

  private final ReadyCheck check;
  private final Clock clock;
  private CheckReport report;
  private long begunNanos;
  private long looks;
  private boolean looking;

  Probe(ReadyCheck check, Clock clock) {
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

  boolean isLooking() {
    return looking;
  }

  /// Starts a run and returns its number.
  long begin() {
    looking = true;
    begunNanos = clock.monotonicNanos();
    return ++looks;
  }

  /// Whether that run is still in progress. Called when its timeout expires.
  boolean isOverdue(long look) {
    return looking && look == looks;
  }

  void overdue() {
    failed("the check timed out after " + check.timeout().toMillis() + " ms");
  }

  void threw(Throwable thrown) {
    looking = false;
    failed("the check failed: " + thrown);
  }

  private void failed(String message) {
    saw(Finding.notReady(message), report.failures() + 1);
  }

  void found(Finding finding) {
    looking = false;
    saw(finding, 0);
  }

  private void saw(Finding finding, int failures) {
    long now = clock.wallMillis();
    var before = report;
    boolean changes = finding.isReady() != before.isReadyNow();
    report =
        new CheckReport(
            check,
            before.hasBeenReady() || finding.isReady(),
            finding.isReady(),
            changes ? now : before.sinceMillis(),
            finding.isReady() ? now : before.lastHealthyMillis(),
            now,
            (clock.monotonicNanos() - begunNanos) / 1_000,
            failures,
            finding.message(),
            finding.details());
    if (changes && before.hasBeenReady()) {
      tell(finding);
    }
  }

  private void tell(Finding finding) {
    if (finding.isReady()) {
      LOG.atInfo().addKeyValue("check", check.name()).log("readiness check passes again");
    } else {
      LOG.atWarn()
          .addKeyValue("check", check.name())
          .addKeyValue("grade", check.grade())
          .addKeyValue("reason", finding.message())
          .log("readiness check failed; see the reason, and /ready?verbose for all checks");
    }
  }

  /// The delay before the next run.
  Duration pause() {
    var usual = check.interval();
    if (report.failures() == 0) {
      boolean isLong = usual.compareTo(PAUSE_IN_TROUBLE_MAX) > 0;
      return isLong && !report.isReadyNow() ? PAUSE_IN_TROUBLE_MAX : usual;
    }
    var longer = usual.multipliedBy(1L << Math.min(report.failures(), DOUBLINGS_MAX));
    return longer.compareTo(PAUSE_MAX) < 0 ? longer : PAUSE_MAX;
  }
}
