package dev.cairn.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Strings;
import dev.cairn.base.config.DurationText;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.Console;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.net.pdapi.BackupScheduleResponse;
import dev.cairn.net.pdapi.BackupScheduleResponse.Backup;
import dev.cairn.net.pdapi.BackupScheduleResponse.Log;
import dev.cairn.rpc.channel.Deadline;
import dev.cairn.tools.io.PdHttpClient;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Prints the status of the backup schedule, as PD's leader judges it.
record ScheduleReport(ClusterFlags cluster, Console console, LogOutput output) {
  private static final int LABEL_WIDTH = 14;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /// How long a wait goes on while PD does not answer, or no store takes the run.
  private static final Duration IDLE_MAX = Duration.ofMinutes(2);

  /// Prints the status, and returns 1 if it has a problem.
  int show() {
    try (var http = new JsonHttpClient(cluster.timeout(), cluster.tls())) {
      var response = read(http);
      return show(response, problems(response, ""));
    }
  }

  /// Prints the status after a command has requested a run. Problems count only if it `waits` for
  /// the end of that run, since they may be those that the run repairs.
  int showAfterRequest(boolean waits) throws InterruptedException {
    try (var http = new JsonHttpClient(cluster.timeout(), cluster.tls())) {
      if (!waits) {
        return show(read(http), "");
      }
      var response = awaitRun(http);
      return show(response, problems(response, "the schedule has been removed"));
    }
  }

  private ObjectNode awaitRun(JsonHttpClient http) throws InterruptedException {
    var clock = SystemEnv.create().clock();
    var idle = Deadline.in(IDLE_MAX, clock);
    var shown = "";
    var waitingFor = "";
    while (!idle.expired()) {
      try {
        var response = read(http);
        var status = BackupScheduleResponse.read(response);
        var run = status == null ? null : status.running();
        if (run != null) {
          idle = Deadline.in(IDLE_MAX, clock);
          var phase = "store " + run.storeId() + ": " + run.phase();
          if (!phase.equals(shown)) {
            console.note(phase);
            shown = phase;
          }
        } else if (status == null || !status.requested()) {
          return response;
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
    return (ObjectNode) new PdHttpClient(cluster.pd(), http).get(BackupScheduleResponse.ROUTE);
  }

  private static String problems(JsonNode response, String withoutSchedule) {
    var status = BackupScheduleResponse.read(response);
    return status == null ? withoutSchedule : String.join("; ", status.problems());
  }

  private int show(ObjectNode response, String problem) {
    var status = BackupScheduleResponse.read(response);
    var lines = status == null ? List.of("the cluster has no backup schedule") : lines(status);
    return output.show(console, response, lines, problem);
  }

  private static List<String> lines(BackupScheduleResponse status) {
    var schedule = status.schedule();
    var window = status.recoverable();
    var run = status.running();
    var failure = status.lastFailure();
    var rows = new LinkedHashMap<String, String>();
    rows.put("state", status.state());
    rows.put("storage", schedule.storage() + (schedule.keyFile() == null ? "" : ", encrypted"));
    rows.put(
        "schedule",
        "every %s, kept for %s, set by a %s"
            .formatted(schedule.interval(), schedule.retention(), schedule.setBy()));
    rows.put("last backup", lastBackup(status.lastBackup()));
    rows.put("full backups", String.valueOf(status.backups()));
    rows.put(
        "recoverable", window == null ? "none" : "from " + window.from() + " to " + window.to());
    if (window != null && !window.rawGaps().isEmpty()) {
      rows.put(
          "raw gaps",
          window.rawGaps().stream()
              .map(gap -> "from " + gap.from() + " to " + gap.to())
              .collect(Collectors.joining("\n" + " ".repeat(LABEL_WIDTH))));
    }
    rows.put("log backup", logBackup(status.log()));
    if (run != null) {
      rows.put("running", run.phase() + ", on store " + run.storeId() + " since " + run.since());
    } else {
      rows.put("next run", Objects.requireNonNullElse(status.nextRun(), "none"));
    }
    rows.put(
        "last failure",
        failure == null ? "none" : "at " + failure.time() + ": " + failure.message());
    return rows.entrySet().stream()
        .map(row -> Strings.padEnd(row.getKey() + ":", LABEL_WIDTH, ' ') + row.getValue())
        .toList();
  }

  private static String lastBackup(@Nullable Backup backup) {
    return backup == null
        ? "none"
        : "%s, verified, %s old, %s"
            .formatted(
                backup.path(),
                DurationText.of(Duration.ofSeconds(backup.ageSeconds())),
                BackupReport.size(backup.bytes()));
  }

  private static String logBackup(Log log) {
    var caveat = log.owned() ? "" : "; the schedule does not truncate it";
    return log.storage() == null ? "none" : log.state() + ", in " + log.storage() + caveat;
  }
}
