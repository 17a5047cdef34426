package dev.cairn.backup.schedule;

import com.google.common.collect.Streams;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.LogHeader;
import dev.cairn.backup.full.BackupCatalog;
import dev.cairn.backup.full.BackupVerifier;
import dev.cairn.backup.restore.LogBackupIndex;
import dev.cairn.backup.restore.RestoreWindow;
import dev.cairn.backup.schedule.ScheduleCatalog.FullEntry;
import dev.cairn.backup.schedule.ScheduleCatalog.LogEntry;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.StrictStorage;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.tso.Timestamps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The full backup and the log in a schedule's storage from which a time is restored.
///
/// @param log null if the full backup alone is the latest state
/// @param warnings about the newer backups that were passed over
/// @param possibleLoss why a later state may have been backed up, if the latest was requested
public record RestoreChoice(
    StorageConfig full, @Nullable Log log, List<String> warnings, @Nullable String possibleLoss) {
  /// A log and its index.
  public record Log(StorageConfig config, LogBackupIndex index) {}

  /// What to restore.
  ///
  /// @param clusterId see [ScheduleHistories#choose]
  /// @param ts empty for the latest time
  /// @param backupTs that of the full backup which an interrupted restore has used; otherwise 0
  /// @param log where the log is, if not where the schedule found it
  public record Request(
      StorageConfig storage,
      long clusterId,
      OptionalLong ts,
      long backupTs,
      @Nullable StorageConfig log) {}

  /// Chooses the newest verified backup that lacks no file and restores the time. Blocks, and
  /// throws [CairnException] if there is none.
  public static RestoreChoice of(
      Request request,
      Function<StorageConfig, ExternalStorage> opener,
      Function<ExternalStorage, LogBackupIndex> indexReader) {
    try (var root = opener.apply(request.storage())) {
      var history =
          new ScheduleHistories(root, request.storage(), opener)
              .choose(request.clusterId(), request.ts().orElse(Long.MAX_VALUE));
      var contents = new ScheduleCatalog(root, history.id()).read();
      var found = new Search(request, contents, opener, indexReader).run();
      var warnings = Stream.concat(history.warnings().stream(), found.warnings.stream()).toList();
      var possibleLoss =
          request.ts().isEmpty() && history.isSuperseded()
              ? "a later history of the cluster follows this one"
              : found.possibleLoss;
      return new RestoreChoice(found.full, found.log, warnings, possibleLoss);
    }
  }

  /// The same, for a request whose `clusterId` is the current history of a running cluster; see
  /// [ScheduleHistories#chooseOwn].
  public static RestoreChoice ofOwnHistory(
      Request request,
      Function<StorageConfig, ExternalStorage> opener,
      Function<ExternalStorage, LogBackupIndex> indexReader) {
    try (var root = opener.apply(request.storage())) {
      var history =
          new ScheduleHistories(root, request.storage(), opener)
              .chooseOwn(request.clusterId(), request.ts().orElse(Long.MAX_VALUE));
      var contents = new ScheduleCatalog(root, history.id()).read();
      return new Search(request, contents, opener, indexReader).run();
    }
  }

  private static List<FullEntry> good(ScheduleCatalog.Contents contents) {
    return contents.backups().stream()
        .filter(backup -> backup.state() == Retention.State.GOOD)
        .toList();
  }

  private static final class Search {
    private final Request request;
    private final ScheduleCatalog.Contents contents;
    private final Function<StorageConfig, ExternalStorage> opener;
    private final Function<ExternalStorage, LogBackupIndex> indexReader;
    private final Map<StorageConfig, LogBackupIndex> indexes = new HashMap<>();
    private final List<String> problems;
    private final List<String> unreadableLogs = new ArrayList<>();

    Search(
        Request request,
        ScheduleCatalog.Contents contents,
        Function<StorageConfig, ExternalStorage> opener,
        Function<ExternalStorage, LogBackupIndex> indexReader) {
      this.request = request;
      this.contents = contents;
      this.opener = opener;
      this.indexReader = indexReader;
      this.problems = new ArrayList<>(contents.problems());
    }

    RestoreChoice run() {
      var all = good(contents);
      var candidates =
          all.stream()
              .filter(backup -> backup.earliestPoint() <= request.ts().orElse(Long.MAX_VALUE))
              .toList();
      var resumed =
          candidates.stream().filter(one -> one.backupTs() == request.backupTs()).toList();
      for (var backup : resumed.isEmpty() ? candidates.reversed() : resumed) {
        try {
          return use(backup);
        } catch (StorageException e) {
          problems.add("cannot use " + backup.name() + ": " + e.getMessage());
        }
      }
      var reason =
          all.isEmpty()
              ? "it has no verified full backup"
              : "its verified full backups restore the times from %s on, as far as a log continues them"
                  .formatted(Timestamps.toInstant(all.getFirst().earliestPoint()).plusMillis(1));
      throw new StorageException(
          "cannot restore that time from %s: %s%s"
              .formatted(
                  request.storage(), reason, problems.isEmpty() ? "" : "; " + problems.getFirst()));
    }

    /// Throws [StorageException] if another backup may serve better.
    private RestoreChoice use(FullEntry backup) {
      var full = request.storage().resolve(backup.name());
      var found = BackupCatalog.describe(backup.name(), _ -> open(full));
      if (found.state() != BackupCatalog.State.COMPLETE) {
        throw new StorageException("it is damaged: " + found.error());
      }
      var log = request.log() == null ? logOf(backup) : request.log();
      if (log == null) {
        return useAlone(backup, "no log continues it");
      }
      var index = indexes.computeIfAbsent(log, this::readIndex);
      try (var storage = open(full)) {
        var window = RestoreWindow.of(new BackupVerifier(storage).manifest(), index);
        if (window.endsBeforeBackup(backup.backupTs())) {
          return useAlone(backup, "the log does not reach it");
        }
        request.ts().ifPresent(window::require);
        return new RestoreChoice(
            full, new Log(log, index), List.copyOf(problems), laterState(window.to()));
      }
    }

    private RestoreChoice useAlone(FullEntry backup, String reason) {
      if (request.ts().isPresent()) {
        throw new StorageException(reason + "; `cairn restore full` restores it alone");
      }
      problems.add("restoring %s alone, because %s".formatted(backup.name(), reason));
      return new RestoreChoice(
          request.storage().resolve(backup.name()),
          null,
          List.copyOf(problems),
          laterState(backup.backupTs()));
    }

    /// Why the state at `ts` may not be the latest that was backed up; null if it is, or if a time
    /// was requested.
    private @Nullable String laterState(long ts) {
      if (request.ts().isPresent()) {
        return null;
      }
      var backups =
          contents.backups().stream()
              .filter(
                  backup -> backup.state() != Retention.State.UNFINISHED && backup.backupTs() > ts)
              .map(backup -> "the newer backup " + backup.name() + " cannot be used");
      var logs =
          contents.logs().stream()
              .filter(log -> log.startTs() > ts && (!log.hasOwnFiles() || hasHeader(log)))
              .map(log -> "the newer log " + log.name() + " has no usable full backup")
              .toList();
      return Streams.concat(
              backups, logs.stream(), contents.problems().stream(), unreadableLogs.stream())
          .findFirst()
          .map(cause ->
              "the state of %s may not be the latest: %s"
                  .formatted(Timestamps.toInstant(ts), cause))
          .orElse(null);
    }

    /// The last log that was started before `backup`, or null.
    private @Nullable StorageConfig logOf(FullEntry backup) {
      for (var entry : contents.logs().reversed()) {
        if (entry.startTs() <= backup.backupTs() && (!entry.hasOwnFiles() || hasHeader(entry))) {
          return entry.hasOwnFiles()
              ? request.storage().resolve(entry.name())
              : request.storage().withLocation(entry.location());
        }
      }
      return null;
    }

    private boolean hasHeader(LogEntry entry) {
      try (var log = open(request.storage().resolve(entry.name()))) {
        boolean exists = log.read(LogHeader.NAME) != null;
        if (!exists && !log.list(FlushManifest.DIRECTORY).isEmpty()) {
          unreadableLogs.add(entry.name() + " has lost " + LogHeader.NAME);
        }
        return exists;
      }
    }

    /// A log that cannot be read ends the search. An older one would restore an earlier state.
    private LogBackupIndex readIndex(StorageConfig config) {
      try (var log = opener.apply(config)) {
        return indexReader.apply(log);
      } catch (StorageException e) {
        throw new CairnException(
            e.code(), e.getMessage() + "; if the log is elsewhere, give its URL with --log", e);
      }
    }

    private ExternalStorage open(StorageConfig config) {
      return new StrictStorage(opener.apply(config));
    }
  }
}
