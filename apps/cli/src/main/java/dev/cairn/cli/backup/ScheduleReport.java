package dev.cairn.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.backup.cluster.BackupScheduleClient;
import dev.cairn.base.config.DurationText;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.Console;
import dev.cairn.net.channel.Deadline;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.tools.io.PdHttpClient;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/// Prints the status of the backup schedule, as PD's leader judges it.
record ScheduleReport(ClusterFlags cluster, Console console, LogOutput output) {
  private static final String ROUTE = "/backup-schedule";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /// How long a wait goes on while PD does not answer, or no store takes the run.
  private static final Duration IDLE_MAX = Duration.ofMinutes(2);

  /// Prints the status, and returns 1 if it has a problem.
  int show() {
    try (var connection = cluster.connect(1);
        var http = new JsonHttpClient(cluster.timeout(), cluster.tls())) {
      var found = new BackupScheduleClient(connection, SystemEnv.create().clock()).compare(null);
      if (found.state() == BackupScheduleClient.State.UNSUPPORTED) {
        throw new CairnException(
            ErrorCode.REQUEST_FAILED,
            "the PD leader is of a release without backup schedules; upgrade PD first");
      }
      var status = read(http);
      return show(status, problems(status));
    }
  }

  /// Prints the status after a command has requested a run. Problems count only if it `waits` for
  /// the end of that run, since they may be those that the run repairs.
  int showAfterRequest(boolean waits) throws InterruptedException {
    try (var http = new JsonHttpClient(cluster.timeout(), cluster.tls())) {
      if (!waits) {
        return show(read(http), "");
      }
      var status = awaitRun(http);
      return show(
          status, status.has("schedule") ? problems(status) : "the schedule has been removed");
    }
  }

  private ObjectNode awaitRun(JsonHttpClient http) throws InterruptedException {
    var clock = SystemEnv.create().clock();
    var idle = Deadline.in(IDLE_MAX, clock);
    var shown = "";
    var waitingFor = "";
    while (!idle.expired()) {
      try {
        var status = read(http);
        var run = status.path("running");
        if (run.isObject()) {
          idle = Deadline.in(IDLE_MAX, clock);
          var phase = "store " + run.path("store_id").asText() + ": " + run.path("phase").asText();
          if (!phase.equals(shown)) {
            console.note(phase);
            shown = phase;
          }
        } else if (!status.path("requested").asBoolean()) {
          return status;
        }
        waitingFor = "no store has taken the run; see the stores' logs";
      } catch (CairnException e) {
        waitingFor = String.valueOf(e.getMessage());
      }
      Thread.sleep(POLL_INTERVAL);
    }
    throw new CairnException(
        ErrorCode.REQUEST_FAILED,
        "the run is still requested after " + DurationText.of(IDLE_MAX) + ": " + waitingFor);
  }

  private ObjectNode read(JsonHttpClient http) {
    return (ObjectNode) new PdHttpClient(cluster.pd(), http).get(ROUTE);
  }

  private static String problems(JsonNode status) {
    return status
        .path("problems")
        .valueStream()
        .map(JsonNode::asText)
        .collect(Collectors.joining("; "));
  }

  private int show(ObjectNode status, String problem) {
    var lines =
        status.has("schedule") ? lines(status) : List.of("the cluster has no backup schedule");
    return output.show(console, status, lines, problem);
  }

  private static List<String> lines(JsonNode status) {
    var schedule = status.path("schedule");
    var log = status.path("log");
    var rows = new LinkedHashMap<String, String>();
    rows.put("state", status.path("state").asText());
    rows.put(
        "storage",
        schedule.path("storage").asText() + (schedule.hasNonNull("key-file") ? ", encrypted" : ""));
    rows.put(
        "schedule",
        format(schedule, "every %s, kept for %s, set by a %s", "interval", "retention", "set_by"));
    rows.put("last backup", lastBackup(status.path("last_backup")));
    rows.put("full backups", status.path("backups").asText());
    rows.put("recoverable", format(status.path("recoverable"), "from %s to %s", "from", "to"));
    rows.put(
        "log backup",
        log.hasNonNull("storage")
            ? format(log, "%s, in %s", "state", "storage")
                + (log.path("owned").asBoolean() ? "" : "; the schedule does not truncate it")
            : "none");
    if (status.hasNonNull("running")) {
      rows.put(
          "running",
          format(status.path("running"), "%s, on store %s since %s", "phase", "store_id", "since"));
    } else {
      rows.put("next run", status.path("next_run").asText("none"));
    }
    rows.put("last failure", format(status.path("last_failure"), "at %s: %s", "time", "message"));
    return rows.entrySet().stream()
        .map(row -> "%-14s%s".formatted(row.getKey() + ":", row.getValue()))
        .toList();
  }

  private static String lastBackup(JsonNode backup) {
    return backup.isObject()
        ? "%s, verified, %s old, %s"
            .formatted(
                backup.path("path").asText(),
                DurationText.of(Duration.ofSeconds(backup.path("age_seconds").asLong())),
                BackupReport.size(backup.path("bytes").asLong()))
        : "none";
  }

  /// `pattern` with the `fields` of `object`, or "none" if that is null.
  private static String format(JsonNode object, String pattern, String... fields) {
    return object.isObject()
        ? pattern.formatted(Arrays.stream(fields).map(name -> object.path(name).asText()).toArray())
        : "none";
  }
}
