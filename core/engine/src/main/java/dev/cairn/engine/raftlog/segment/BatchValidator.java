package dev.cairn.engine.raftlog.segment;

import dev.cairn.base.error.Invariant;
import dev.cairn.engine.raftlog.LogEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Dry-runs a batch before it is written. Rejects invalid appends and resolves the mode of each
/// truncation, which replay cannot do because it may start in the middle of a group's history.
/// Requires the write lock.
final class BatchValidator {
  private final Map<Long, GroupIndex> groups;
  private final Map<Long, ProjectedLog> projectedLogs = new HashMap<>();

  BatchValidator(Map<Long, GroupIndex> groups) {
    this.groups = groups;
  }

  /// Validates the changes and writes the truncation modes into the encoded batch.
  void validateAndResolve(SegmentBatch batch) {
    for (LogChange change : batch.changes()) {
      switch (change) {
        case LogChange.Append append -> projectedLog(append.group()).append(append.entries());
        case LogChange.Truncate truncate ->
            batch
                .encoder()
                .setTruncateMode(
                    truncate.modeHandle(),
                    projectedLog(truncate.group()).truncate(truncate.index(), truncate.term()));
        case LogChange.Delete delete ->
            projectedLogs.put(delete.group(), new ProjectedLog(delete.group(), null));
        case LogChange.SetHardState _, LogChange.SetNote _ -> {}
      }
    }
  }

  private ProjectedLog projectedLog(long group) {
    return projectedLogs.computeIfAbsent(group, id -> new ProjectedLog(id, groups.get(id)));
  }

  /// The state of one group after the changes seen so far.
  private static final class ProjectedLog {
    private final long id;
    private @Nullable GroupIndex existing;
    private long truncatedIndex;
    private long truncatedTerm;
    private long lastIndex;

    /// The batch's appends so far. The newest run that contains an index wins, because an append
    /// discards everything after its last entry.
    private final List<List<LogEntry>> runs = new ArrayList<>(1);

    ProjectedLog(long id, @Nullable GroupIndex existing) {
      this.id = id;
      this.existing = existing;
      if (existing != null) {
        truncatedIndex = existing.truncatedIndex();
        truncatedTerm = existing.truncatedTerm();
        lastIndex = existing.lastIndex();
      }
    }

    void append(List<LogEntry> entries) {
      long first = entries.getFirst().index();
      Invariant.check(
          first > truncatedIndex && first <= lastIndex + 1,
          () ->
              "group %d: entry %d cannot be appended to a log that holds %d to %d"
                  .formatted(id, first, truncatedIndex + 1, lastIndex));
      runs.add(entries);
      lastIndex = entries.getLast().index();
    }

    byte truncate(long index, long term) {
      if (index < truncatedIndex || (index == truncatedIndex && term == truncatedTerm)) {
        return SegmentFormat.TRUNCATE_NOTHING;
      }
      boolean keepsSuffix = index <= lastIndex && term(index) == term;
      if (!keepsSuffix) {
        existing = null;
        runs.clear();
        lastIndex = index;
      }
      truncatedIndex = index;
      truncatedTerm = term;
      return keepsSuffix ? SegmentFormat.TRUNCATE_PREFIX : SegmentFormat.TRUNCATE_ALL;
    }

    private long term(long index) {
      if (index == truncatedIndex) {
        return truncatedTerm;
      }
      for (List<LogEntry> run : runs.reversed()) {
        long first = run.getFirst().index();
        if (index >= first && index - first < run.size()) {
          return run.get((int) (index - first)).term();
        }
      }
      Invariant.check(existing != null, () -> "group " + id + ": no entry " + index);
      return java.util.Objects.requireNonNull(existing).term(index);
    }
  }
}
