package dev.cairn.backup.log;

import dev.cairn.backup.format.DestroyedRange;
import dev.cairn.backup.format.LogBreak;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.base.history.HistoryBreak.Cause;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Keeps a session's checkpoints from passing a break in history whose effect the log lacks.
///
/// Thread: the flush thread.
public final class BreakCheck {
  private final FlushWriter writer;
  private final long taskStartTs;
  private final Set<HistoryBreak> copied = new HashSet<>();

  BreakCheck(FlushWriter writer, long taskStartTs) {
    this.writer = writer;
    this.taskStartTs = taskStartTs;
  }

  /// Returns `content` without the checkpoints that must wait. Throws [FatalTaskException] if the
  /// log cannot go on.
  ///
  /// @param breaks those after the task's checkpoint, listed after the content was frozen
  FlushWriter.Content apply(FlushWriter.Content content, List<HistoryBreak> breaks, long flushTs) {
    var lacking = breaks.stream().filter(one -> isLacking(one, taskStartTs)).toList();
    copied.retainAll(lacking);
    for (var one : lacking) {
      if (!one.isPending() && !copied.contains(one)) {
        reproduce(one, flushTs);
        copied.add(one);
      }
    }
    var pending =
        lacking.stream().filter(HistoryBreak::isPending).map(HistoryBreak::range).toList();
    return new FlushWriter.Content(
        content.changes(),
        content.scans(),
        content.checkpoints().stream()
            .filter(reached -> pending.stream().noneMatch(reached.region().range()::overlaps))
            .toList());
  }

  /// Whether the log of the task that started at `taskStartTs` cannot continue past a break.
  public static boolean endsLog(HistoryBreak one, long taskStartTs) {
    return isLacking(one, taskStartTs) && !one.isPending() && !isReproducible(one);
  }

  private static boolean isLacking(HistoryBreak one, long taskStartTs) {
    return switch (one.cause()) {
      case RANGE_DELETION, RANGE_DESTRUCTION -> one.loggedBy() != taskStartTs;
      case UNSAFE_RECOVERY -> true;
      // An initial scan finds an import, and notices GC by itself. A recovery of PD ends the task
      // in PD. The others change no data.
      case IMPORT, COLLECTED, CUT_OVER, RESTORE, PD_RECOVERY -> false;
    };
  }

  /// Nobody may use a destroyed range again, so it does not matter whether its store got that far.
  private static boolean isReproducible(HistoryBreak one) {
    return one.cause() == Cause.RANGE_DESTRUCTION && one.ending() != HistoryBreak.Ending.MERGED;
  }

  private void reproduce(HistoryBreak one, long flushTs) {
    if (isReproducible(one)) {
      writer.write(new DestroyedRange(one.range(), one.endTs()), flushTs);
      return;
    }
    throw writer.end(new LogBreak(flushTs, one.describe()));
  }

  /// An initial scan of `range` must copy the imports with a commit ts after the result.
  static long importsAfter(long taskStartTs, KeyRange range, List<HistoryBreak> breaks) {
    return breaks.stream()
        .filter(one -> one.cause() == Cause.IMPORT && one.range().overlaps(range))
        .mapToLong(one -> one.commitTs() - 1)
        .reduce(taskStartTs, Math::min);
  }
}
