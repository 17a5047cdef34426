package dev.cairn.backup.schedule;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import dev.cairn.backup.format.DefinitionsFile;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.LogHeader;
import dev.cairn.backup.format.ManifestPart;
import dev.cairn.backup.full.ProgressFile;
import dev.cairn.backup.history.ClaimFiles;
import dev.cairn.backup.history.HistoryFile;
import dev.cairn.backup.schedule.Retention.State;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.StrictStorage;
import dev.cairn.backup.storage.UnusableDataException;
import dev.cairn.base.env.RandomSource;
import dev.cairn.base.tso.Timestamps;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The record, in a schedule's storage, of the full backups and logs that it has for one history of
/// one cluster.
///
/// ```
/// schedule/ID/NAME            a FullEntry or LogEntry, as a JsonFile
/// schedule/claims/ID/         its ClaimFiles
/// NAME/                       the full backup or log
/// ID = the cluster's id for its first history, and otherwise the history's
/// NAME = ("full" | "log") "-" UTC time "-" 8 random hexadecimal digits
/// ```
///
/// An entry is written before the first file of its directory and deleted after the last. The
/// schedule deletes nothing that has no entry. Calls block and throw [StorageException].
public final class ScheduleCatalog {
  static final String DIRECTORY = "schedule/";

  private static final int DELETIONS_PER_BATCH = 4096;
  private static final Pattern ENTRY =
      Pattern.compile(DIRECTORY + "(\\d{1,19})/((full|log)-\\d{8,10}T\\d{6}Z-\\p{XDigit}{8})");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final ExternalStorage root;
  private final String directory;
  private final ClaimFiles claims;
  private final BiConsumer<List<String>, Consumer<String>> forEach;

  /// A full backup. Until it is verified, `backupTs` is a lower bound and the other numbers are 0.
  ///
  /// @param earliestPoint see [FullManifest#earliestPoint]
  /// @param hasManifestParts stored only if true.
  public record FullEntry(
      String name,
      State state,
      long backupTs,
      long earliestPoint,
      long storedBytes,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) @JsonSetter(nulls = Nulls.AS_EMPTY)
          boolean hasManifestParts) {
    public FullEntry with(State changed) {
      return new FullEntry(name, changed, backupTs, earliestPoint, storedBytes, hasManifestParts);
    }
  }

  /// A log.
  ///
  /// @param startTs at most that of its task, and after the end of every earlier log
  /// @param location empty for a log that the schedule has started. Otherwise its URL without
  ///   parameters; the directory `name` does not exist then.
  public record LogEntry(String name, long startTs, String location) {
    public boolean hasOwnFiles() {
      return location.isEmpty();
    }
  }

  /// The entries, oldest first.
  ///
  /// @param problems about those that cannot be read, which are left out
  public record Contents(List<FullEntry> backups, List<LogEntry> logs, List<String> problems) {}

  /// The caller closes `root`, the schedule's storage.
  public ScheduleCatalog(ExternalStorage root, long id) {
    this(root, id, List::forEach);
  }

  /// The same, with `forEach` to delete files. It may run its action on several threads, and
  /// returns once all names are done.
  public ScheduleCatalog(
      ExternalStorage root, long id, BiConsumer<List<String>, Consumer<String>> forEach) {
    this.root = root;
    this.directory = DIRECTORY + Long.toUnsignedString(id) + "/";
    this.claims = new ClaimFiles(root, DIRECTORY + "claims/" + Long.toUnsignedString(id) + "/");
    this.forEach = forEach;
  }

  /// The claims on this catalog.
  public ClaimFiles claims() {
    return claims;
  }

  /// The ids of the catalogs that have entries in `root`.
  public static List<Long> clusters(ExternalStorage root) {
    return root.list(DIRECTORY).stream()
        .map(ENTRY::matcher)
        .filter(Matcher::matches)
        .map(entry -> Long.parseUnsignedLong(entry.group(1)))
        .distinct()
        .toList();
  }

  /// Records a full backup that is about to begin at `now`.
  public FullEntry addBackup(long now, RandomSource random) {
    var entry =
        new FullEntry(
            newName("full", now, random),
            State.UNFINISHED,
            now,
            0,
            0,
            /* hasManifestParts= */ false);
    put(entry);
    return entry;
  }

  /// Records a log; see [LogEntry].
  public LogEntry addLog(long startTs, String location, RandomSource random) {
    var entry = new LogEntry(newName("log", startTs, random), startTs, location);
    JsonFile.write(root, directory + entry.name(), entry);
    return entry;
  }

  private static String newName(String kind, long ts, RandomSource random) {
    return "%s-%s-%08x"
        .formatted(kind, TIME.format(Timestamps.toInstant(ts)), (int) random.nextLong());
  }

  /// Replaces the entry of a full backup.
  public void put(FullEntry entry) {
    JsonFile.write(root, directory + entry.name(), entry);
  }

  /// Reads all entries.
  public Contents read() {
    var backups = new ArrayList<FullEntry>();
    var logs = new ArrayList<LogEntry>();
    var problems = new ArrayList<String>();
    for (var file : root.list(directory)) {
      var parts = ENTRY.matcher(file);
      if (!parts.matches()) {
        continue;
      }
      try {
        if (parts.group(3).equals("full")) {
          readEntry(file, FullEntry.class, FullEntry::name).ifPresent(backups::add);
        } else {
          readEntry(file, LogEntry.class, LogEntry::name).ifPresent(logs::add);
        }
      } catch (StorageException e) {
        problems.add(String.valueOf(e.getMessage()));
      }
    }
    backups.sort(Comparator.comparingLong(FullEntry::backupTs));
    logs.sort(Comparator.comparingLong(LogEntry::startTs));
    return new Contents(backups, logs, problems);
  }

  /// The name in an entry decides what is deleted, so it must be that of its file.
  private <T extends Record> Optional<T> readEntry(
      String file, Class<T> type, Function<T, String> name) {
    var entry = JsonFile.read(new StrictStorage(root), file, type);
    if (entry != null && !file.equals(directory + name.apply(entry))) {
      throw new UnusableDataException(file + " in " + root.location() + " has been renamed");
    }
    return Optional.ofNullable(entry);
  }

  /// Deletes a full backup, and spares other files in its directory.
  ///
  /// The stores may still be writing to an unfinished one. Its entry therefore stays until a call
  /// finds no file.
  public void delete(FullEntry entry) {
    var prefix = entry.name() + "/";
    if (entry.state() != State.UNFINISHED) {
      withdraw(entry);
    }
    boolean hadFiles = deleteBackupFiles(prefix);
    root.prune(prefix + ManifestPart.DIRECTORY);
    root.prune(prefix + FullManifest.DATA_DIRECTORY);
    if (!hadFiles || entry.state() != State.UNFINISHED) {
      root.delete(directory + entry.name());
    }
  }

  /// Returns whether there were any.
  private boolean deleteBackupFiles(String prefix) {
    var batch = new ArrayList<String>();
    root.forEachName(
        prefix,
        file -> {
          if (isBackupFile(file.substring(prefix.length()))) {
            if (batch.size() == DELETIONS_PER_BATCH) {
              forEach.accept(batch, root::delete);
              batch.clear();
            }
            batch.add(file);
          }
        });
    forEach.accept(batch, root::delete);
    return !batch.isEmpty();
  }

  /// Keeps restores from choosing a backup. A full storage cannot take the changed entry, but a
  /// backup without its manifest is passed over too.
  private void withdraw(FullEntry entry) {
    try {
      put(entry.with(State.UNFINISHED));
    } catch (StorageException _) {
      root.delete(entry.name() + "/" + FullManifest.NAME);
    }
  }

  private static boolean isBackupFile(String name) {
    return FullManifest.isDataFile(name)
        || ManifestPart.isName(name)
        || List.of(FullManifest.NAME, ProgressFile.NAME, DefinitionsFile.NAME, HistoryFile.OF_FULL)
            .contains(name);
  }

  /// Deletes a log that has ended, and spares other files in its directory. Of a log that the
  /// schedule has not started, only the entry is deleted.
  public void delete(LogEntry entry) {
    if (entry.hasOwnFiles()) {
      // Without its header, no restore takes the rest for a log.
      root.delete(entry.name() + "/" + LogHeader.NAME);
      forEach.accept(root.list(logFiles(entry)), root::delete);
      root.prune(logFiles(entry));
    }
    root.delete(directory + entry.name());
  }

  /// Whether the schedule has tried to start this log, and it has no files.
  public boolean isEmpty(LogEntry entry) {
    return entry.hasOwnFiles() && root.list(logFiles(entry)).isEmpty();
  }

  private static String logFiles(LogEntry entry) {
    return entry.name() + "/log/";
  }
}
