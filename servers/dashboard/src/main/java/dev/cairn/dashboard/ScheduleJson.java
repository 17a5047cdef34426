package dev.cairn.dashboard;

import com.fasterxml.jackson.databind.JsonNode;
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

  record Window(long from, long to) {}

  record Failure(long time, long ageMillis, String message) {}

  record Run(String store, String phase) {}

  /// From the body of PD's route `backup-schedule`.
  static ScheduleJson of(JsonNode status, long nowMillis, ViewRequest request) {
    var schedule = status.path("schedule");
    return new ScheduleJson(
        status.path("state").asText(),
        status.path("problems").valueStream().map(text -> request.reported(text.asText())).toList(),
        schedule.path("storage").textValue(),
        schedule.path("interval").textValue(),
        schedule.path("retention").textValue(),
        lastBackup(status.path("last_backup"), nowMillis),
        window(status.path("recoverable")),
        failure(status.path("last_failure"), nowMillis, request),
        run(status.path("running")),
        status.hasNonNull("next_run") ? millis(status.path("next_run")) : null);
  }

  private static @Nullable LastBackup lastBackup(JsonNode backup, long nowMillis) {
    if (!backup.isObject()) {
      return null;
    }
    long time = millis(backup.path("time"));
    return new LastBackup(time, Math.max(0, nowMillis - time), backup.path("bytes").asLong());
  }

  private static @Nullable Window window(JsonNode window) {
    return window.isObject()
        ? new Window(millis(window.path("from")), millis(window.path("to")))
        : null;
  }

  private static @Nullable Failure failure(JsonNode failure, long nowMillis, ViewRequest request) {
    if (!failure.isObject()) {
      return null;
    }
    long time = millis(failure.path("time"));
    var message = request.reported(failure.path("message").asText());
    return new Failure(time, Math.max(0, nowMillis - time), message);
  }

  private static @Nullable Run run(JsonNode run) {
    return run.isObject()
        ? new Run(run.path("store_id").asText(), run.path("phase").asText())
        : null;
  }

  private static long millis(JsonNode time) {
    return Instant.parse(time.asText()).toEpochMilli();
  }
}
