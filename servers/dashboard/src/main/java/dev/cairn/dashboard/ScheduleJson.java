package dev.cairn.dashboard;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.net.pdapi.BackupScheduleResponse;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The backup schedule as the dashboard shows it. Times are in Unix milliseconds.
///
/// @param state `none`, `pending`, `ok`, `failing` or `overdue`
/// @param storage null without a schedule, as are `interval` and `retention`
/// @param lastBackup the last verified backup
/// @param nextRun null during a run
record ScheduleJson(
    String state,
    List<String> problems,
    @Nullable String storage,
    @Nullable String interval,
    @Nullable String retention,
    @Nullable LastBackup lastBackup,
    @Nullable Window recoverable,
    @Nullable Failure lastFailure,
    @Nullable Run running,
    @Nullable Long nextRun) {
  record LastBackup(long time, long ageMillis, long bytes) {}

  /// @param rawGaps the times in it to which raw keys may not be restorable
  record Window(long from, long to, List<Gap> rawGaps) {
    static Window of(BackupScheduleResponse.Window window) {
      return new Window(
          millis(window.from()),
          millis(window.to()),
          window.rawGaps().stream()
              .map(gap -> new Gap(millis(gap.from()), millis(gap.to())))
              .toList());
    }
  }

  record Gap(long from, long to) {}

  record Failure(long time, long ageMillis, String message) {}

  record Run(String store, String phase) {}

  /// From the body of PD's route `backup-schedule`.
  static ScheduleJson of(JsonNode response, long nowMillis, ViewRequest request) {
    var status = BackupScheduleResponse.read(response);
    if (status == null) {
      return new ScheduleJson("none", List.of(), null, null, null, null, null, null, null, null);
    }
    var backup = status.lastBackup();
    var window = status.recoverable();
    var failure = status.lastFailure();
    var run = status.running();
    return new ScheduleJson(
        status.state(),
        status.problems().stream().map(request::reported).toList(),
        status.schedule().storage(),
        status.schedule().interval(),
        status.schedule().retention(),
        backup == null
            ? null
            : new LastBackup(millis(backup.time()), age(backup.time(), nowMillis), backup.bytes()),
        window == null ? null : Window.of(window),
        failure == null
            ? null
            : new Failure(
                millis(failure.time()),
                age(failure.time(), nowMillis),
                request.reported(failure.message())),
        run == null ? null : new Run(String.valueOf(run.storeId()), run.phase()),
        status.nextRun() == null ? null : millis(status.nextRun()));
  }

  private static long age(String time, long nowMillis) {
    return Math.max(0, nowMillis - millis(time));
  }

  private static long millis(String time) {
    return Instant.parse(time).toEpochMilli();
  }
}
