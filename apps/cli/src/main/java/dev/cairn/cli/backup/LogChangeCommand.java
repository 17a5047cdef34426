package dev.cairn.cli.backup;

import dev.cairn.backup.cluster.ClusterLogFlush;
import dev.cairn.backup.cluster.FinalLogFlush;
import dev.cairn.backup.cluster.LogTaskAdmin;
import dev.cairn.backup.cluster.LogTaskConfirmation;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.client.internal.ClusterConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import kvproto.cairnpb.ChangeLogTaskRequest.Change;
import kvproto.cairnpb.LogTaskInfo;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The commands that change the state of the log backup task.
abstract class LogChangeCommand extends CliCommand {
  private final Change change;
  private final String outcome;
  @Mixin private final ClusterFlags cluster = new ClusterFlags();
  @Mixin private final LogOutput output = new LogOutput();

  private LogChangeCommand(Change change, String outcome) {
    this.change = change;
    this.outcome = outcome;
  }

  @Override
  public Integer call() {
    try (var connection = cluster.connect(1)) {
      var admin = new LogTaskAdmin(connection.pd());
      var found = admin.task();
      var warnings = new ArrayList<>(prepare(connection, found));
      var before = admin.task();
      var status = admin.change(found.getStartTs(), change);
      warnings.addAll(confirm(connection, found.getStartTs()).warnings());
      var task = change == Change.STOP ? before : status.getTask();
      var result = LogOutput.toJson(task);
      if (change == Change.STOP) {
        result.put("state", "stopped");
      }
      LogOutput.warn(console(), result, warnings);
      return output.show(
          console(),
          result,
          List.of(
              "log backup task '" + task.getName() + "' " + outcome,
              "checkpoint: " + LogOutput.time(task.getCheckpoint())));
    }
  }

  /// Throws unless the stores follow the change.
  private LogTaskConfirmation.Result confirm(ClusterConnection connection, long startTs) {
    var confirmation = new LogTaskConfirmation(connection, SystemEnv.create().clock());
    var stores =
        change == Change.RESUME ? confirmation.awaitWriting(startTs) : confirmation.awaitIdle();
    if (!stores.problem().isEmpty()) {
      var missing = change == Change.RESUME ? "not every store writes" : "a store may still write";
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "PD has accepted the change, but %s to the log: %s".formatted(missing, stores.problem()));
    }
    return stores;
  }

  /// Runs before the change, and returns warnings.
  abstract List<String> prepare(ClusterConnection connection, LogTaskInfo task);

  /// `cairn log pause`.
  @Command(
      name = "pause",
      description =
          "Flushes and pauses the task. GC is held at its checkpoint, so old versions accumulate.")
  static final class Pause extends LogChangeCommand {
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(10);

    Pause() {
      super(Change.PAUSE, "is paused; GC is held until it is resumed or stopped");
    }

    /// A task whose storage fails must be able to pause, and a resume copies what it lacks.
    @Override
    List<String> prepare(ClusterConnection connection, LogTaskInfo task) {
      return task.getPaused()
          ? List.of()
          : ClusterLogFlush.attempt(connection, SystemEnv.create().clock(), FLUSH_TIMEOUT).stream()
              .map(problem -> "the log lacks the last writes until it is resumed: " + problem)
              .toList();
    }
  }

  /// `cairn log resume`.
  @Command(name = "resume", description = "Continues a paused or failed task from its checkpoint.")
  static final class Resume extends LogChangeCommand {
    @Option(
        names = "--storage",
        paramLabel = "URL",
        description = "The task's location with new parameters, such as other credentials.")
    private @Nullable String url;

    Resume() {
      super(Change.RESUME, "is running");
    }

    @Override
    List<String> prepare(ClusterConnection connection, LogTaskInfo task) {
      if (url != null) {
        var storage = new StorageConfig(url, "").toAbsolute();
        // Opening checks the URL, and does not access the storage.
        Storages.open(storage, SystemEnv.create()).close();
        new LogTaskAdmin(connection.pd()).replaceUrl(task, storage);
      }
      return List.of();
    }
  }

  /// `cairn log stop`.
  @Command(
      name = "stop",
      description =
          "Flushes the task, also a paused one, then ends it for good and releases GC. Its files stay.")
  static final class Stop extends LogChangeCommand {
    @Option(
        names = "--force",
        description = "Stop it even if the flush fails. The log then lacks the last writes.")
    private boolean force;

    Stop() {
      super(Change.STOP, "is stopped; its files stay and can be restored up to the checkpoint");
    }

    @Override
    List<String> prepare(ClusterConnection connection, LogTaskInfo task) {
      return new FinalLogFlush(connection, SystemEnv.create().clock())
          .require(task, force, "cairn log stop --force");
    }
  }
}
