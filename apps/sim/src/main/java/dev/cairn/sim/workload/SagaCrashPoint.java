package dev.cairn.sim.workload;

import dev.cairn.client.saga.internal.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// A place in a run at which its coordinator crashes, or pauses for longer than its lease.
///
/// @param phase with `step`, the call that is made or the progress that is written
public record SagaCrashPoint(
    boolean isPause, boolean isTcc, boolean isAfter, Site site, Phase phase, int step) {
  /// The number of steps of every run.
  static final int STEPS = 3;

  /// What the coordinator is doing.
  public enum Site {
    CALL,
    WRITE,
    TAKEOVER
  }

  /// Before and after each call of user code, each progress write and a takeover.
  public static List<SagaCrashPoint> all() {
    var points = new ArrayList<SagaCrashPoint>();
    for (boolean isPause : List.of(false, true)) {
      for (boolean isTcc : List.of(false, true)) {
        addAll(points, isPause, isTcc, false);
        addAll(points, isPause, isTcc, true);
      }
    }
    return points;
  }

  private static void addAll(
      List<SagaCrashPoint> points, boolean isPause, boolean isTcc, boolean isAfter) {
    points.add(new SagaCrashPoint(isPause, isTcc, isAfter, Site.TAKEOVER, Phase.RUNNING, 0));
    for (var phase : Phase.values()) {
      if (phase.isFinished()) {
        points.add(new SagaCrashPoint(isPause, isTcc, isAfter, Site.WRITE, phase, 0));
      } else if (isTcc || phase != Phase.CONFIRMING) {
        for (int step = 0; step < STEPS; step++) {
          points.add(new SagaCrashPoint(isPause, isTcc, isAfter, Site.WRITE, phase, step));
          points.add(new SagaCrashPoint(isPause, isTcc, isAfter, Site.CALL, phase, step));
        }
      }
    }
  }

  /// The text of its trace event, such as `crash tcc after call confirming 1`.
  public String label() {
    var what = site == Site.TAKEOVER ? site.name() : site + " " + phase + " " + step;
    return (isPause ? "pause " : "crash ")
        + (isTcc ? "tcc " : "saga ")
        + (isAfter ? "after " : "before ")
        + what.toLowerCase(Locale.ROOT);
  }
}
