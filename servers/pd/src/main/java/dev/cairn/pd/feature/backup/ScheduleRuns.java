package dev.cairn.pd.feature.backup;

import com.google.common.base.Ascii;
import dev.cairn.base.tso.Timestamps;
import java.util.ArrayList;
import java.util.List;
import kvproto.cairnpb.BackupScheduleRecord;
import kvproto.cairnpb.JobRecord;

/// Keeps the outcomes of the schedule's latest runs in its record.
final class ScheduleRuns {
  private static final int KEPT_MAX = 50;
  private static final int FAILURE_LENGTH_MAX = 1000;

  private ScheduleRuns() {}

  /// The ended runs, and then the one that has or had the lease.
  static List<JobRecord> of(BackupScheduleRecord record, boolean isLeased, long nowMillis) {
    var runs = new ArrayList<>(record.getEndedRunsList());
    if (isOpen(record)) {
      runs.add(isLeased ? describe(record, nowMillis).build() : abandoned(record, nowMillis));
    }
    return runs;
  }

  /// Adds the run that has just reported its end; `error` is empty if it succeeded.
  static void finish(BackupScheduleRecord.Builder record, String error, long nowMillis) {
    long id = record.getRun().getId();
    var run = describe(record.build(), nowMillis).clearPhase();
    run.setState(error.isEmpty() ? JobRecord.State.SUCCEEDED : JobRecord.State.FAILED);
    if (error.isEmpty() && record.getVerifiedTs() < id) {
      run.setKind("backup upkeep");
    }
    var incident = record.getRun().getIncidents() > 0 ? record.getFailure() : "";
    var failure = error.isEmpty() ? incident : error;
    add(record, run.setFailure(Ascii.truncate(failure, FAILURE_LENGTH_MAX, "...")).build());
  }

  /// Adds the unfinished run of `old`, if there is one, which another run replaces.
  static void abandon(BackupScheduleRecord old, BackupScheduleRecord.Builder next, long nowMillis) {
    if (isOpen(old)) {
      add(next, abandoned(old, nowMillis));
    }
  }

  /// Cancels the unfinished run of `old`, if there is one. It keeps its lease.
  static void cancel(BackupScheduleRecord old, BackupScheduleRecord.Builder next, long nowMillis) {
    if (isOpen(old)) {
      add(next, describe(old, nowMillis).setState(JobRecord.State.CANCELLED).build());
    }
    if (old.hasRun()) {
      next.setRun(old.getRun().toBuilder().setCancelled(true));
    }
  }

  private static boolean isOpen(BackupScheduleRecord record) {
    return record.hasRun() && !record.getRun().getCancelled();
  }

  private static JobRecord abandoned(BackupScheduleRecord record, long nowMillis) {
    return describe(record, nowMillis)
        .setState(JobRecord.State.FAILED)
        .setFailure("store " + record.getRun().getStoreId() + " did not finish the run")
        .build();
  }

  private static JobRecord.Builder describe(BackupScheduleRecord record, long nowMillis) {
    long start = Timestamps.physicalMillis(record.getRun().getId());
    return JobRecord.newBuilder()
        .setKind("scheduled backup")
        .setSubject(StorageUrls.location(record.getSchedule().getStorageUrl()))
        .setStartUnixMs(start)
        .setElapsedMs(Math.max(0, nowMillis - start))
        .setPhase(record.getRun().getPhase());
  }

  private static void add(BackupScheduleRecord.Builder record, JobRecord run) {
    record.addEndedRuns(run);
    if (record.getEndedRunsCount() > KEPT_MAX) {
      record.removeEndedRuns(0);
    }
  }
}
