package dev.cairn.cli.backup;

import dev.cairn.backup.cluster.LogIndexReader;
import dev.cairn.backup.cluster.RestoreJob;
import dev.cairn.backup.cluster.RestoreTask;
import dev.cairn.backup.cluster.SelfRestore;
import dev.cairn.backup.restore.BackedUpRevocations;
import dev.cairn.backup.restore.BackupSource;
import dev.cairn.backup.restore.BrSource;
import dev.cairn.backup.restore.LogBackupIndex;
import dev.cairn.backup.restore.RestoreSource;
import dev.cairn.backup.restore.RestoreWindow;
import dev.cairn.backup.schedule.RestoreChoice;
import dev.cairn.backup.schedule.ScheduleRevocations;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.raw.ClusterFlags;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.CommandGroup;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.cli.terminal.TimeArgument;
import dev.cairn.net.revocation.RevokedKeys;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn restore`.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
@Command(
    name = "restore",
    description = {
      "Restores a full backup, or the state at a point in time.",
      "",
      "The target must be empty: the whole cluster, the ranges of a backup of BR, or the keys under"
          + " --into-prefix and --only-prefix. Keep clients away"
          + " from it until the restore has finished. A backup that is incomplete or damaged"
          + " leaves no keys, and the result is verified. Repeat an interrupted command to continue it.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  cairn restore full --storage /backups/monday",
      "  cairn restore full --storage /backups/monday --into-prefix monday/",
      "  cairn restore full --storage /backups/monday --only-prefix order/",
      "  cairn restore point --storage s3://backups/prod --to '2026-03-01 14:30:00'",
      "  cairn restore point --full /backups/monday --log /backups/log --to '2026-03-01 14:30:00'"
    },
    subcommands = {
      RestoreCommand.Full.class,
      RestoreCommand.Point.class,
      RestoreCommand.Abort.class
    })
public final class RestoreCommand extends CommandGroup {
  private static final String URL_FORMS =
      "a directory (PATH or local://PATH) or s3://BUCKET/PREFIX[?endpoint=URL&region=NAME].";

  private RestoreCommand() {}

  /// `cairn restore full`.
  @Command(
      name = "full",
      description = "Restores a full backup of Cairn, or a raw or transactional backup of BR.")
  static final class Full extends CliCommand {
    @Option(
        names = "--storage",
        paramLabel = "URL",
        required = true,
        description = "The full backup: " + URL_FORMS)
    private String url = "";

    @Option(
        names = "--allow-incomplete",
        description = "Restore although the backup lacks damaged keys, or its definitions.")
    private boolean allowIncomplete;

    @Mixin private final RestoreFlags flags = new RestoreFlags();

    @Mixin private final BrFlags br = new BrFlags();

    @Override
    public Integer call() {
      var env = SystemEnv.create();
      if (br.isBrBackup(flags.config(url), env)) {
        return br.withBackup(
            flags.config(url),
            env,
            console(),
            (meta, files, scratch, format) ->
                restore(env, BrSource.open(meta, files, scratch, format)));
      }
      try (var storage = flags.open(url, env)) {
        var source = RestoreSource.full(storage);
        var lack = source.possibleLoss();
        if (lack != null && !allowIncomplete) {
          throw new CairnException(
              ErrorCode.REQUEST_FAILED,
              lack + "; choose another backup, or add --allow-incomplete");
        }
        return restore(env, source);
      }
    }

    private int restore(Env env, BackupSource source) {
      return flags.restore(console(), env, url, ZoneId.systemDefault(), "", () -> source);
    }
  }

  /// `cairn restore point`.
  @Command(
      name = "point",
      description = {
        "Restores the state at a point in time from a full backup and a log backup.",
        "Give either the --storage of a backup schedule, or --full and --log."
      })
  static final class Point extends CliCommand {
    private static final String LATEST = "latest";

    @Option(
        names = "--storage",
        paramLabel = "URL",
        description =
            "The storage of a backup schedule, in which the command finds the full backup and the log: "
                + URL_FORMS)
    private String scheduleUrl = "";

    @Option(
        names = "--cluster-id",
        paramLabel = "ID",
        description =
            "The cluster or history to restore, if --storage holds the backups of several.")
    private long clusterId;

    @Option(
        names = "--full",
        paramLabel = "URL",
        description = "A full backup from before that time.")
    private String fullUrl = "";

    @Option(
        names = "--log",
        paramLabel = "URL",
        description =
            "The log backup. With --storage, only needed for a log that the schedule has not started and that is not where it was.")
    private String logUrl = "";

    @Option(
        names = "--to",
        paramLabel = "TIME",
        required = true,
        description = TimeArgument.FORMS + "; or 'latest' for the newest recoverable state.")
    private String to = "";

    @Option(
        names = "--temp-dir",
        paramLabel = "DIR",
        description =
            "Where to keep the log's changes during the restore. They are encrypted only if the"
                + " log is. Default: the system's temporary directory.")
    private Path tempDir = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
        names = "--allow-incomplete",
        description =
            "Restore although data or definitions may be missing, as in a gap of raw data.")
    private boolean allowIncomplete;

    @Mixin private final RestoreFlags flags = new RestoreFlags();

    private @Nullable RestoreTask unfinished;
    private RevokedKeys revokedLater = RevokedKeys.NONE;

    @Override
    public Integer call() {
      require(
          scheduleUrl.isEmpty() ? !fullUrl.isEmpty() && !logUrl.isEmpty() : fullUrl.isEmpty(),
          "give either --storage, or --full and --log");
      require(clusterId == 0 || !scheduleUrl.isEmpty(), "--cluster-id needs --storage");
      var env = SystemEnv.create();
      var parsed = to.equals(LATEST) ? null : TimeArgument.parse(to, ZoneId.systemDefault());
      unfinished = flags.unfinished();
      var given = parsed == null ? null : firstMeaning(parsed);
      if (scheduleUrl.isEmpty()) {
        return restore(
            env, flags.config(fullUrl), flags.config(logUrl), given, LogIndexReader::read);
      }
      var choice = choose(env, given);
      choice.warnings().forEach(warning -> note("warning: " + warning));
      if (choice.possibleLoss() != null) {
        checkLoss(choice.possibleLoss());
        note("warning: " + choice.possibleLoss());
      }
      var log = choice.log();
      if (log == null) {
        try (var full = Storages.open(choice.full(), env)) {
          return flags.restore(
              console(),
              env,
              choice.full().url(),
              ZoneId.systemDefault(),
              LATEST,
              () -> checked(RestoreSource.full(full)));
        }
      }
      note("Using the full backup " + choice.full() + " and the log " + log.config());
      return restore(env, choice.full(), log.config(), given, _ -> log.index());
    }

    /// A rerun with the same relative time keeps the time of the first run.
    private TimeArgument firstMeaning(TimeArgument time) {
      if (unfinished == null || !unfinished.givenTime().equals(to)) {
        return time;
      }
      note(
          "Continuing the unfinished restore, for which --to " + to + " counts from its first run");
      return new TimeArgument(unfinished.restoredTs(), time.zone());
    }

    /// A rerun keeps the full backup of the first run, although a newer one may exist by now.
    private RestoreChoice choose(Env env, @Nullable TimeArgument given) {
      var storage = flags.config(scheduleUrl);
      Storages.requireDirectoryExists(storage, env);
      var request =
          new RestoreChoice.Request(
              storage,
              clusterId,
              given == null ? OptionalLong.empty() : OptionalLong.of(given.tso()),
              unfinished == null ? 0 : unfinished.backupTs(),
              logUrl.isEmpty() ? null : flags.config(logUrl));
      Function<StorageConfig, ExternalStorage> opener = config -> Storages.open(config, env);
      if (clusterId == 0) {
        var own = flags.withTarget(pd -> SelfRestore.choose(pd, request, opener));
        if (own.isPresent()) {
          return own.get();
        }
      }
      var choice = RestoreChoice.of(request, opener, LogIndexReader::read);
      revokedLater = ScheduleRevocations.newest(request, opener);
      return choice;
    }

    private int restore(
        Env env,
        StorageConfig fullConfig,
        StorageConfig logConfig,
        @Nullable TimeArgument given,
        Function<ExternalStorage, LogBackupIndex> indexReader) {
      var zone = given == null ? ZoneId.systemDefault() : given.zone();
      try (var full = Storages.open(fullConfig, env);
          var log = Storages.open(logConfig, env);
          var scratch = new ScratchEngine(env, console(), tempDir, logConfig.isEncrypted())) {
        return flags.restore(
            console(),
            env,
            fullConfig.url(),
            zone,
            given == null || TimeArgument.isRelative(to) ? to : "",
            () -> {
              var index = indexReader.apply(log);
              var time = given;
              if (time == null) {
                var alone = RestoreSource.full(full);
                var window = RestoreWindow.of(alone.manifest(), index);
                if (window.endsBeforeBackup(alone.timestamp())) {
                  note(
                      "warning: restoring the full backup alone, because the log does not reach it");
                  return checked(alone.withRevoked(BackedUpRevocations.ofLog(log)));
                }
                time = new TimeArgument(latest(index, window), zone);
              }
              var point =
                  new RestoreSource.Point(
                      time.tso(), given == null || isUnfinishedLatest(time.tso()), flags.filter());
              note("Reading the log up to " + time.describe());
              return checked(
                  RestoreSource.point(
                      full, log, index, point, scratch.engine(), LogIndexReader::fetchAll));
            });
      }
    }

    private RestoreSource checked(RestoreSource source) {
      checkLoss(source.possibleLoss());
      return source.withRevoked(revokedLater);
    }

    private void checkLoss(@Nullable String loss) {
      if (loss != null && !allowIncomplete) {
        throw new CairnException(
            ErrorCode.REQUEST_FAILED, loss + "; choose another time, or add --allow-incomplete");
      }
    }

    /// A rerun keeps the time of the first run while that is still the latest state. The checkpoint
    /// also advances without any change.
    private long latest(LogBackupIndex index, RestoreWindow window) {
      long end = window.latest();
      long first = unfinished == null ? end : unfinished.restoredTs();
      return isUnfinishedLatest(first) && !index.mayHaveChangesAfter(first) ? first : end;
    }

    /// Whether the unfinished restore is of the state that was the latest at `ts`.
    private boolean isUnfinishedLatest(long ts) {
      return unfinished != null
          && unfinished.givenTime().equals(LATEST)
          && unfinished.restoredTs() == ts
          && unfinished.backupTs() != ts;
    }
  }

  /// `cairn restore abort`.
  @Command(
      name = "abort",
      description =
          "Gives up an unfinished restore, so that another can start. The keys that it has written"
              + " stay.")
  static final class Abort extends CliCommand {
    @Mixin private final ClusterFlags cluster = new ClusterFlags();

    @Override
    public Integer call() {
      try (var connection = cluster.connect(1)) {
        say(
            RestoreJob.abort(connection, cluster.timeout())
                ? "The restore is aborted; the keys that it has written are still in the cluster, and a restore command that still runs fails after its current parts"
                : "There is no unfinished restore");
      }
      return Exit.OK;
    }
  }
}
