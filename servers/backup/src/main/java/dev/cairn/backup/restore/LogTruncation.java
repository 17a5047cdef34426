package dev.cairn.backup.restore;

import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.LogEvents;
import dev.cairn.backup.format.LogHeader;
import dev.cairn.backup.history.ClaimFiles;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.StorageUnavailableException;
import dev.cairn.base.tso.Timestamps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Deletes the old part of a log backup. It may run while stores flush, but only once at a time.
///
/// The order of its steps makes it repeatable after a crash: it writes the header, then a journal
/// of the data files to delete, and then deletes manifests, data files and the journal.
///
/// In a full storage it deletes first. Until the header is written, a restore from an earlier full
/// backup then reports lost files.
public final class LogTruncation {
  static final String JOURNAL_NAME = "log/truncation.meta";

  private static final Pattern DATA_NAME =
      Pattern.compile(LogBackupIndex.DATA_DIRECTORY + "([0-9]+)/([0-9a-f]{16})-.*");

  /// What a truncation deleted, or would delete in a dry run.
  ///
  /// @param truncatedTs the log's truncation point afterwards
  /// @param files the data files of the deleted flushes
  /// @param bytes the size of `files`
  /// @param leftovers the deleted data files that no manifest listed
  public record Result(long truncatedTs, int flushes, int files, long bytes, int leftovers) {}

  /// The data files that an unfinished truncation is deleting.
  record Journal(List<String> files) {}

  private LogTruncation() {}

  /// Deletes the flushes whose flush ts and contents date from `untilTs` or earlier. Afterwards the
  /// log continues only full backups from `untilTs` on. Throws [StorageException], with nothing
  /// changed, if `untilTs` is after the log's checkpoint.
  ///
  /// @param index that of `log`, just read
  /// @param forEach deletes the files. It may run its action on several threads, and returns once
  ///   all names are done.
  public static Result truncate(
      ExternalStorage log,
      LogBackupIndex index,
      long untilTs,
      boolean dryRun,
      BiConsumer<List<String>, Consumer<String>> forEach) {
    long checkpoint = index.checkpoint();
    if (Timestamps.isAfter(untilTs, checkpoint)) {
      throw new StorageException(
          "cannot truncate the log backup up to %s: that is after its checkpoint, %s"
              .formatted(RestoreWindow.describe(untilTs), RestoreWindow.describe(checkpoint)));
    }
    var old = obsoleteFlushes(index, untilTs);
    var oldNames = old.stream().map(FlushManifest::objectName).collect(Collectors.toSet());
    var sizes = new TreeMap<String, Long>();
    old.forEach(flush -> flush.files().forEach(file -> sizes.put(file.name(), file.size())));
    // A flush that is retried may list the files of an earlier attempt.
    index.flushes().stream()
        .filter(flush -> !oldNames.contains(flush.objectName()))
        .forEach(flush -> flush.files().forEach(file -> sizes.remove(file.name())));
    var leftovers = leftovers(log, index, untilTs);
    long truncatedTs = Timestamps.max(untilTs, index.header().truncatedTs());
    if (!dryRun) {
      var files = new ArrayList<>(sizes.keySet());
      files.addAll(leftovers);
      try {
        writeHeader(log, index.header(), truncatedTs);
        JsonFile.write(log, JOURNAL_NAME, new Journal(files));
      } catch (StorageUnavailableException e) {
        throw e;
      } catch (StorageException _) {
        // The storage may be full. Without their data files, the manifests need no journal.
        forEach.accept(files, log::delete);
        forEach.accept(allButLastOfEachSession(old), log::delete);
        writeHeader(log, index.header(), truncatedTs);
      }
      forEach.accept(old.stream().map(FlushManifest::objectName).toList(), log::delete);
      forEach.accept(files, log::delete);
      var claims = ClaimFiles.ofLog(log, index.header().startTs());
      claims.trim(claims.list());
      deleteEvents(log, untilTs);
      deleteInventories(log, index, untilTs, oldNames);
      log.delete(JOURNAL_NAME);
    }
    long bytes = sizes.values().stream().mapToLong(Long::longValue).sum();
    return new Result(truncatedTs, old.size(), sizes.size(), bytes, leftovers.size());
  }

  /// The manifests that can go before the header changes. A session's last one shows that those
  /// before it have no change that a later full backup needs.
  private static List<String> allButLastOfEachSession(List<FlushManifest> old) {
    var names = old.stream().map(FlushManifest::objectName).collect(Collectors.toSet());
    return old.stream().map(FlushManifest::previous).filter(names::contains).toList();
  }

  /// Spares a store's newest flush if it has a scan. The store may take that flush for failed, and
  /// list the files of the scan again in its next one.
  private static List<FlushManifest> obsoleteFlushes(LogBackupIndex index, long untilTs) {
    var newest = new HashMap<Long, Long>();
    index.flushes().forEach(flush -> newest.put(flush.store(), flush.flushTs()));
    return index.flushes().stream()
        .filter(flush -> LogBackupIndex.endsBy(flush, untilTs))
        .filter(flush ->
            flush.images().isEmpty() || newest.getOrDefault(flush.store(), 0L) != flush.flushTs())
        .toList();
  }

  /// The last definitions stay, since they may still be current.
  private static void deleteEvents(ExternalStorage log, long untilTs) {
    LogEvents.DESTROYED
        .list(log)
        .headSet(untilTs, true)
        .forEach(ts -> LogEvents.DESTROYED.delete(log, ts));
    var outdated = LogEvents.DEFINITIONS.list(log).headSet(untilTs, true);
    outdated.pollLast();
    outdated.forEach(ts -> LogEvents.DEFINITIONS.delete(log, ts));
  }

  /// Deletes those that a later one of their store has replaced by `untilTs`, unless they cover a
  /// flush that stays.
  private static void deleteInventories(
      ExternalStorage log, LogBackupIndex index, long untilTs, Set<String> deletedFlushes) {
    var oldestKept = new HashMap<Long, Long>();
    index.flushes().stream()
        .filter(flush -> !deletedFlushes.contains(flush.objectName()))
        .forEach(flush -> oldestKept.putIfAbsent(flush.store(), flush.flushTs()));
    var inventories = index.inventories();
    inventories
        .all()
        .filter(one -> inventories.beginsBetween(one.store(), one.sinceTs(), untilTs))
        .filter(one ->
            Timestamps.isBefore(
                one.flushTs(), oldestKept.getOrDefault(one.store(), Timestamps.MAX)))
        .forEach(one -> log.delete(one.objectName()));
  }

  private static void writeHeader(ExternalStorage log, LogHeader old, long truncatedTs) {
    var header =
        new LogHeader(old.clusterId(), old.rawFormat(), old.task(), old.startTs(), truncatedTs);
    JsonFile.write(log, LogHeader.NAME, header);
  }

  /// The unlisted files that no manifest will ever list: those of an interrupted truncation, and
  /// old ones of a session that has ended. Age alone proves nothing, as a scan can take any time.
  private static List<String> leftovers(ExternalStorage log, LogBackupIndex index, long untilTs) {
    var journal = JsonFile.read(log, JOURNAL_NAME, Journal.class);
    var interrupted = new HashSet<>(journal == null ? List.of() : journal.files());
    var listed = new HashSet<String>();
    index.flushes().forEach(flush -> flush.files().forEach(file -> listed.add(file.name())));
    var ended = endedSessions(index);
    return log.list(LogBackupIndex.DATA_DIRECTORY).stream()
        .filter(name -> !listed.contains(name))
        .filter(name -> interrupted.contains(name) || isAbandoned(name, ended, untilTs))
        .toList();
  }

  private static boolean isAbandoned(String name, Map<String, Long> ended, long untilTs) {
    var parts = DATA_NAME.matcher(name);
    if (!parts.matches()) {
      return false;
    }
    long ts = Long.parseUnsignedLong(parts.group(2), 16);
    return Timestamps.isBefore(ts, untilTs)
        && Timestamps.isBefore(ts, ended.getOrDefault(parts.group(1), 0L));
  }

  /// For each store, a timestamp before which all its files are from sessions that have ended.
  ///
  /// A flush without a previous one starts a new session only if it follows a flush that has one.
  /// Otherwise it may be the retry of a first flush. The new session may have written files long
  /// before its first flush, so the bound is a flush of the old one.
  private static Map<String, Long> endedSessions(LogBackupIndex index) {
    var continued = new HashMap<String, Long>();
    var ended = new HashMap<String, Long>();
    for (var flush : index.flushes()) {
      var store = Long.toString(flush.store());
      if (flush.previous().isEmpty()) {
        ended.put(store, continued.getOrDefault(store, 0L));
      } else {
        continued.put(store, flush.flushTs());
      }
    }
    return ended;
  }
}
