package dev.cairn.cli.backup;

import dev.cairn.backup.cluster.LogTaskStarter;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.DurationConverter;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn log start`.
@Command(
    name = "start",
    description = {
      "Starts the cluster's log backup task, which copies all changes from now on.",
      "It fails, and leaves no task, unless the stores can write to the location.",
      "Take a full backup afterwards: a point-in-time restore needs both."
    })
final class LogStartCommand extends CliCommand {
  @Mixin private final ClusterFlags cluster = new ClusterFlags();
  @Mixin private final LocationFlags location = new LocationFlags();
  @Mixin private final LogOutput output = new LogOutput();

  @Option(names = "--name", paramLabel = "NAME", description = "The task's name. Default: log.")
  private String name = "log";

  @Option(
      names = "--flush-interval",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "How often each store writes its changes, from 1s to 1h. Default: 30s.")
  private Duration flushInterval = Duration.ofSeconds(30);

  @Override
  public Integer call() {
    var env = SystemEnv.create();
    var config = location.config();
    try (var storage = Storages.open(config, env);
        var connection = cluster.connect(1)) {
      var started =
          new LogTaskStarter(connection, env.clock(), config, storage).start(name, flushInterval);
      var task = started.task();
      var result = LogOutput.toJson(task);
      LogOutput.warn(console(), result, started.warnings());
      return output.show(
          console(),
          result,
          List.of(
              "log backup task '%s' writes to %s from %s on"
                  .formatted(
                      task.getName(), task.getStorageUrl(), LogOutput.time(task.getStartTs())),
              "take a full backup now: a point-in-time restore needs one from after this time"));
    }
  }
}
