package dev.cairn.cli.backup;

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
      var before = admin.task();
      prepare(admin, before);
      var status = admin.change(before.getStartTs(), change);
      var stores = confirm(connection, before.getStartTs());
      var task = change == Change.STOP ? before : status.getTask();
      var result = LogOutput.toJson(task);
      if (change == Change.STOP) {
        result.put("state", "stopped");
      }
      LogOutput.warn(console(), result, stores.warnings());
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

  /// Runs before the change.
  void prepare(LogTaskAdmin admin, LogTaskInfo task) {}

  /// `cairn log pause`.
  @Command(
      name = "pause",
      description = "Pauses the task. GC is held at its checkpoint, so old versions accumulate.")
  static final class Pause extends LogChangeCommand {
    Pause() {
      super(Change.PAUSE, "is paused; GC is held until it is resumed or stopped");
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
    void prepare(LogTaskAdmin admin, LogTaskInfo task) {
      if (url != null) {
        var storage = new StorageConfig(url, "").toAbsolute();
        // Opening checks the URL, and does not access the storage.
        Storages.open(storage, SystemEnv.create()).close();
        admin.replaceUrl(task, storage);
      }
    }
  }

  /// `cairn log stop`.
  @Command(
      name = "stop",
      description =
          "Ends the task for good and releases GC. Its files stay. Run `cairn log flush` first to"
              + " include the latest changes.")
  static final class Stop extends LogChangeCommand {
    Stop() {
      super(Change.STOP, "is stopped; its files stay and can be restored up to the checkpoint");
    }
  }
}
