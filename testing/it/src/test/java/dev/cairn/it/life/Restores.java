package dev.cairn.it.life;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.Command;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Collects times that the status has called recoverable, and checks restores against the [Model].
final class Restores {
  private static final String ALLOW_INCOMPLETE = "--allow-incomplete";
  private static final Pattern RESTORED_TS = Pattern.compile("\"restored_ts\" ?: (\\d+)");

  private final Sandbox sandbox;

  /// Times between steps that no window has included yet.
  private final List<Point> pending = new ArrayList<>();

  /// Times that a window has included, also that of an earlier log, location or cluster.
  private final List<Point> promised = new ArrayList<>();

  private final Map<Point, String> historyIds = new HashMap<>();

  /// The cluster's id no longer selects these if the cluster goes on in an earlier history.
  private final Set<Point> abandoned = new HashSet<>();

  private int exactPoints;

  record Point(Schedule.Source source, long ts) {}

  Restores(Sandbox sandbox) {
    this.sandbox = sandbox;
  }

  /// Adds a time to those that may be restored once the status shows it.
  void mark(Schedule schedule, long ts) {
    sandbox.note("  time " + ts);
    pending.add(new Point(schedule.source(), ts));
  }

  void readStatus(Schedule schedule) {
    schedule
        .window()
        .ifPresent(window -> {
          sandbox.note("  " + window);
          pending.stream()
              .filter(point -> point.source().equals(schedule.source()))
              .filter(point -> window.from() <= point.ts() && point.ts() <= window.to())
              .forEach(point -> {
                promised.add(point);
                historyIds.put(point, schedule.historyId());
              });
          pending.removeAll(promised);
        });
  }

  /// Gives up the times that match.
  void forget(Predicate<Point> lost) {
    promised.removeIf(lost);
  }

  /// Records that a cluster went back to a copy from before these times. Those that were never
  /// recoverable are lost, even if a later window includes their timestamps.
  void abandon(Predicate<Point> undone) {
    pending.removeIf(undone);
    promised.stream().filter(undone).forEach(abandoned::add);
  }

  /// Loses the cluster. Then restores the latest time, an end of the window, and an earlier time.
  void checkAfterLoss(Site site, Schedule schedule) {
    var window = schedule.window();
    site.close();
    latest(schedule.source(), 1).close();
    // The retention can delete all backups that a paused log continues.
    assertThat(window.isPresent() || schedule.isPaused()).as("a running log has a window").isTrue();
    window.ifPresent(
        ends -> check(new Point(schedule.source(), sandbox.pick(List.of(ends.from(), ends.to())))));
    if (!promised.isEmpty()) {
      check(sandbox.pick(promised));
    }
  }

  /// Returns a new cluster with the latest state of `source`.
  Site latest(Schedule.Source source, int stores) {
    var target = new Site(sandbox, stores);
    var result = restore(target, source, Long.toString(source.clusterId()), "latest");
    target.check("the latest time", source.model().latest(restoredTs(result)));
    return target;
  }

  private void check(Point point) {
    try (var target = new Site(sandbox, 1)) {
      var id =
          abandoned.contains(point)
              ? historyIds.get(point)
              : Long.toString(point.source().clusterId());
      var result = restore(target, point.source(), id, Long.toString(point.ts()));
      boolean isIncomplete = result.code() == 1 && result.output().contains(ALLOW_INCOMPLETE);
      if (isIncomplete) {
        result = restore(target, point.source(), id, point.ts() + " " + ALLOW_INCOMPLETE);
      }
      assertThat(restoredTs(result)).isEqualTo(point.ts());
      target.check("the time " + point.ts(), point.source().model().at(point.ts(), isIncomplete));
      exactPoints += isIncomplete ? 0 : 1;
    }
  }

  /// How many given times were restored without `--allow-incomplete`.
  int exactPoints() {
    return exactPoints;
  }

  private Command restore(Site target, Schedule.Source source, String id, String to) {
    var result =
        target.cairn(
            "restore point --json %s --cluster-id %s --to %s"
                .formatted(source.storage().flags(), id, to));
    result
        .output()
        .lines()
        .takeWhile(line -> !line.startsWith("{"))
        .filter(line -> !line.contains(" ETA "))
        .forEach(line -> sandbox.note("    " + line));
    return result;
  }

  private static long restoredTs(Command restore) {
    var field = RESTORED_TS.matcher(restore.checkedOutput());
    assertThat(field.find()).as(restore.output()).isTrue();
    return Long.parseLong(field.group(1));
  }
}
