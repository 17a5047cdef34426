package dev.cairn.cli.backup;

import dev.cairn.backup.cluster.BackupScheduleClient;
import dev.cairn.backup.cluster.BackupScheduleClient.LogEnd;
import dev.cairn.backup.schedule.BackupSchedule;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.CommandGroup;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.internal.ClusterConnection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/// `cairn backup schedule`.
@Command(
    name = "schedule",
    description = {
      "Manages the cluster's backup schedule, which keeps a log backup running, takes and verifies full backups, and deletes the old ones.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn backup schedule set --storage s3://backups/prod --interval 1d --retention 7d --wait",
      "  cairn backup schedule status",
      "  cairn restore point --storage s3://backups/prod --to '2026-03-01 14:30:00'"
    },
    subcommands = {
      ScheduleCommand.SetSchedule.class,
      ScheduleCommand.ShowStatus.class,
      ScheduleCommand.RunNow.class,
      ScheduleCommand.Remove.class
    })
final class ScheduleCommand extends CommandGroup {
  private static final String WAIT_HELP =
      "Wait until the run has ended, and exit with 1 if it has failed.";

  private ScheduleCommand() {}

  private static BackupScheduleClient client(ClusterConnection connection) {
    return new BackupScheduleClient(connection, SystemEnv.create().clock());
  }

  /// `cairn backup schedule set`.
  @SuppressWarnings("FieldCanBeFinal") // picocli sets them
  @Command(
      name = "set",
      description = {
        "Creates or replaces the schedule. An option that is left out gets its default, but only --retention can shorten the retention, and only --key-file '' can end the encryption.",
        "It fails, and changes nothing, unless the stores can write to the location. The first full backup begins at once."
      })
  static final class SetSchedule extends CliCommand {
    @Mixin private final ClusterFlags cluster = new ClusterFlags();
    @Mixin private final LocationFlags location = new LocationFlags();
    @Mixin private final LogOutput output = new LogOutput();

    @Option(
        names = "--interval",
        paramLabel = "DURATION",
        description = "The time between full backups. Default: 1d.")
    private @Nullable String interval;

    @Option(
        names = "--retention",
        paramLabel = "DURATION",
        description = "How far back a restore can go; at least the interval. Default: 7d.")
    private @Nullable String retention;

    @Option(
        names = "--rate-limit",
        paramLabel = "SIZE",
        description =
            "Bytes of keys and values that each store reads per second for a full backup, such as 50MiB. Default: no limit.")
    private @Nullable String rateLimit;

    @Option(
        names = "--flush-interval",
        paramLabel = "DURATION",
        description =
            "How often each store writes its changes to the log, from 1s to 1h. Default: 30s.")
    private @Nullable String flushInterval;

    @Option(names = "--wait", description = WAIT_HELP)
    private boolean waits;

    @Override
    public Integer call() throws InterruptedException {
      var settings = givenSettings();
      var schedule = parse(settings);
      var report = new ScheduleReport(cluster, console(), output);
      try (var connection = cluster.connect(1)) {
        var client = client(connection);
        var before = client.compare(schedule);
        var change = client.plan(schedule, settings.keySet());
        var refusal =
            change.refusal((key, value) -> "--" + key + " " + (value.isEmpty() ? "''" : value));
        if (refusal.isPresent()) {
          throw new CairnException(ErrorCode.REQUEST_FAILED, refusal.get());
        }
        client
            .set(schedule, BackupSchedule.Owner.COMMAND)
            .forEach(warning -> note("warning: " + warning));
        if (change.deletesBackups()) {
          note(change.text());
        }
        if (before.owner() == BackupSchedule.Owner.TOPOLOGY) {
          note(
              "warning: this replaces the schedule of a topology file or Kubernetes resource, which may set its own again");
        }
      }
      return report.showAfterRequest(waits);
    }

    private Map<String, String> givenSettings() {
      var storage = location.config();
      var settings = new HashMap<>(Map.of("storage", storage.url()));
      if (spec().commandLine().getParseResult().hasMatchedOption("--key-file")) {
        settings.put("key-file", storage.keyFile());
      }
      settings.computeIfAbsent("interval", _ -> interval);
      settings.computeIfAbsent("retention", _ -> retention);
      settings.computeIfAbsent("rate-limit", _ -> rateLimit);
      settings.computeIfAbsent("flush-interval", _ -> flushInterval);
      return settings;
    }

    private BackupSchedule parse(Map<String, String> settings) {
      try {
        return BackupSchedule.parse(settings);
      } catch (CairnException e) {
        throw new ParameterException(spec().commandLine(), "--" + e.getMessage(), e);
      }
    }
  }

  /// `cairn backup schedule status`.
  @Command(
      name = "status",
      description = {
        "Shows the schedule, its last backup and the recoverable window.",
        "Exits with 1 if the last run has failed, the log backup does not advance, or a backup is overdue."
      })
  static final class ShowStatus extends CliCommand {
    @Mixin private final ClusterFlags cluster = new ClusterFlags();
    @Mixin private final LogOutput output = new LogOutput();

    @Override
    public Integer call() {
      return new ScheduleReport(cluster, console(), output).show();
    }
  }

  /// `cairn backup schedule run`.
  @Command(
      name = "run",
      description = "Has the schedule take a full backup now. The next interval counts from it.")
  static final class RunNow extends CliCommand {
    @Mixin private final ClusterFlags cluster = new ClusterFlags();
    @Mixin private final LogOutput output = new LogOutput();

    @Option(names = "--wait", description = WAIT_HELP)
    private boolean waits;

    @Override
    public Integer call() throws InterruptedException {
      try (var connection = cluster.connect(1)) {
        client(connection).runNow();
      }
      return new ScheduleReport(cluster, console(), output).showAfterRequest(waits);
    }
  }

  /// `cairn backup schedule remove`.
  @Command(
      name = "remove",
      description =
          "Removes the schedule, and flushes and stops the log backup that it has started. The backups stay in the storage.")
  static final class Remove extends CliCommand {
    @Mixin private final ClusterFlags cluster = new ClusterFlags();

    @Option(names = "--keep-log", description = "Leave the log backup running.")
    private boolean keepLog;

    @Option(
        names = "--force",
        description = "Stop the log backup even if the flush fails. It then lacks the last writes.")
    private boolean force;

    @Override
    public Integer call() {
      require(!keepLog || !force, "--force has no effect with --keep-log");
      var stop = force ? LogEnd.FORCE_STOP : LogEnd.FLUSH_AND_STOP;
      try (var connection = cluster.connect(1)) {
        say(
            client(connection)
                    .remove(null, keepLog ? LogEnd.KEEP : stop, lack -> note("warning: " + lack))
                ? "the backup schedule is removed; its backups stay in the storage"
                : "the cluster has no backup schedule");
      }
      return Exit.OK;
    }
  }
}
