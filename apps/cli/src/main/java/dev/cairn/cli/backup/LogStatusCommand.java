package dev.cairn.cli.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.backup.cluster.LogIndexReader;
import dev.cairn.backup.cluster.LogTaskHealth;
import dev.cairn.backup.cluster.LogVerifier;
import dev.cairn.backup.restore.LogBackupIndex;
import dev.cairn.backup.restore.LogInspection;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.config.DurationText;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.rpc.placement.LogTaskState;
import dev.cairn.tools.io.TextTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.TreeSet;
import kvproto.cairnpb.LogStoreStatus;
import kvproto.metapb.Store;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn log status`.
@Command(
    name = "status",
    description = {
      "Shows the task and each store's progress, or with --storage what a log contains.",
      "Exits with 1 if the task is paused, stalled, failing or failed. With --storage, it reads every file, and exits with 1 if the log has ended or a file is missing or damaged."
    })
final class LogStatusCommand extends CliCommand {
  @Mixin private final ClusterFlags cluster = new ClusterFlags();
  @Mixin private final StorageFlags storageFlags = new StorageFlags();
  @Mixin private final LogOutput output = new LogOutput();

  @Option(
      names = "--storage",
      paramLabel = "URL",
      description = "Read the log at this location instead of asking the cluster.")
  private @Nullable String url;

  @Override
  public Integer call() {
    if (url != null) {
      try (var storage = Storages.open(storageFlags.config(url), SystemEnv.create())) {
        return showLog(storage);
      }
    }
    try (var connection = cluster.connect(1)) {
      return LogTaskHealth.read(connection, SystemEnv.create().clock())
          .map(this::showTask)
          .orElseGet(() ->
              output.show(
                  console(),
                  LogOutput.object().put("state", "none"),
                  List.of("the cluster has no log backup task")));
    }
  }

  private int showTask(LogTaskHealth health) {
    var status = health.status();
    var task = status.getTask();
    long now = health.now();
    long lag = LogOutput.millisBetween(task.getCheckpoint(), now);
    var state = health.state();
    var result = LogOutput.toJson(task).put("state", state).put("lag_seconds", lag / 1000.0);
    health.problems().forEach(result.putArray("problems")::add);
    var lines = new ArrayList<String>();
    lines.add(field("task", task.getName()));
    lines.add(field("state", state));
    if (!task.getError().isEmpty()) {
      lines.add(field("error", task.getError()));
      if (!task.getEnded()) {
        lines.add(field("action", "fix the cause, then run `cairn log resume`"));
      }
    }
    lines.add(
        field(
            "storage", task.getStorageUrl() + (task.getKeyFile().isEmpty() ? "" : " (encrypted)")));
    lines.add(
        field("flush interval", DurationText.of(Duration.ofMillis(task.getFlushIntervalMs()))));
    lines.add(field("start", LogOutput.time(task.getStartTs())));
    lines.add(field("checkpoint", LogOutput.time(task.getCheckpoint())));
    lines.add(field("lag", LogOutput.duration(lag)));
    lines.add("");

    var reports = new HashMap<Long, LogStoreStatus>();
    status.getStoresList().forEach(report -> reports.put(report.getStoreId(), report));
    var table = new TextTable("STORE", "ADDRESS", "STATE", "LAG", "LAST REPORT", "ERROR");
    var rows = result.putArray("stores");
    health
        .stores()
        .forEach(store -> rows.add(addStore(table, store, reports.get(store.getId()), now)));
    lines.addAll(table.lines());
    var verdict = task.getError().isEmpty() ? "is " + state : "has failed";
    return output.show(
        console(),
        result,
        lines,
        health.problems().isEmpty()
            ? ""
            : "the log backup task " + verdict + ": " + String.join("; ", health.problems()));
  }

  /// Adds a store's row to `table` and returns it as JSON.
  private static ObjectNode addStore(
      TextTable table, Store store, @Nullable LogStoreStatus report, long now) {
    var state = state(report);
    var row =
        LogOutput.object()
            .put("id", store.getId())
            .put("address", store.getAddress())
            .put("state", state);
    if (report == null) {
      table.row(store.getId(), store.getAddress(), state, "-", "-", "");
      return row;
    }
    row.put("last_report_seconds", report.getReportAgeMs() / 1000.0)
        .put("error", LogTaskState.problem(report));
    var lag = "-";
    if (report.getCheckpoint() != 0) {
      LogOutput.putTime(row, "checkpoint", report.getCheckpoint());
      lag = LogOutput.duration(LogOutput.millisBetween(report.getCheckpoint(), now));
    }
    var age = LogOutput.duration(report.getReportAgeMs()) + " ago";
    table.row(store.getId(), store.getAddress(), state, lag, age, LogTaskState.problem(report));
    return row;
  }

  private static String state(@Nullable LogStoreStatus report) {
    if (report == null || LogTaskState.isSilent(report)) {
      return "not reporting";
    }
    if (!report.getError().isEmpty()) {
      return "error";
    }
    return report.getBlocker().isEmpty() ? "ok" : LogTaskState.STALLED;
  }

  private int showLog(ExternalStorage storage) {
    var index = LogIndexReader.read(storage);
    var location = storage.location();
    var header = index.header();
    var sizes = new HashMap<String, Long>();
    index
        .flushes()
        .forEach(flush -> flush.files().forEach(file -> sizes.put(file.name(), file.size())));
    long bytes = sizes.values().stream().mapToLong(Long::longValue).sum();
    long checkpoint = index.checkpoint();
    var result =
        LogOutput.object()
            .put("name", header.task())
            .put("storage", location)
            .put("cluster_id", header.clusterId())
            .put("raw_format", header.rawFormat().name())
            .put("flushes", index.flushes().size())
            .put("files", sizes.size())
            .put("bytes", bytes);
    LogOutput.putTime(result, "start", header.startTs());
    LogOutput.putTime(result, "checkpoint", checkpoint);
    var lines = new ArrayList<String>();
    lines.add(field("task", header.task()));
    lines.add(field("storage", location));
    lines.add(field("cluster", header.clusterId() + " (raw format " + header.rawFormat() + ")"));
    lines.add(field("start", LogOutput.time(header.startTs())));
    if (header.truncatedTs() != 0) {
      LogOutput.putTime(result, "truncated", header.truncatedTs());
      lines.add(field("truncated to", LogOutput.time(header.truncatedTs())));
    }
    lines.add(field("checkpoint", LogOutput.time(checkpoint)));
    lines.add(
        field(
            "contents",
            "%d flushes, %d data files, %d bytes"
                .formatted(index.flushes().size(), sizes.size(), bytes)));
    return showLosses(storage, index, result, lines);
  }

  private int showLosses(
      ExternalStorage storage, LogBackupIndex index, ObjectNode result, List<String> lines) {
    var found = LogInspection.of(storage, index);
    var damaged = new TreeSet<>(found.damagedFiles());
    damaged.addAll(new LogVerifier(storage, index, () -> {}).unusableFiles());
    found.missingFiles().forEach(damaged::remove);
    var missing = result.putArray("missing_manifests");
    for (var gap : index.gaps()) {
      missing.add(gap.name());
      lines.add(field("missing", gap.name() + " of " + LogOutput.time(gap.flushTs())));
    }
    found.missingFiles().forEach(result.putArray("missing_files")::add);
    found.missingFiles().forEach(name -> lines.add(field("missing", name)));
    damaged.forEach(result.putArray("damaged_files")::add);
    damaged.forEach(name -> lines.add(field("damaged", name)));
    result.put("intact", found.isIntact() && damaged.isEmpty());
    LogOutput.warn(console(), result, found.warnings());
    var window = found.window();
    var problem = "";
    if (!found.missingFiles().isEmpty()) {
      problem = "the log has lost files, such as " + found.missingFiles().getFirst();
    } else if (!damaged.isEmpty()) {
      problem = "the log has damaged files, such as " + damaged.first();
    } else if (!found.isIntact()) {
      LogOutput.putTime(result, "complete", window.to());
      problem =
          window
              .describeBreak()
              .orElse(
                  "the log is complete only up to %s, because the flush manifest %s is missing or damaged"
                      .formatted(LogOutput.time(window.to()), window.lostManifest()));
    }
    return output.show(
        console(), result, lines, problem.isEmpty() ? "" : problem + "; take a new full backup");
  }

  private static String field(String name, String value) {
    return "%-16s%s".formatted(name + ":", value);
  }
}
