package dev.cairn.backup.schedule;

import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.LogHeader;
import dev.cairn.backup.history.Claim;
import dev.cairn.backup.history.ClaimFiles;
import dev.cairn.backup.schedule.ScheduleCatalog.FullEntry;
import dev.cairn.backup.schedule.ScheduleCatalog.LogEntry;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.StrictStorage;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.tso.Timestamps;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import kvproto.cairnpb.BackupHistoryRecord;

/// The catalogs in a schedule's storage, and how their histories relate.
///
/// One history *follows* another of its cluster if the other has written nothing since it began, as
/// after a recovery. A restore chooses between those by its time. It never chooses between
/// clusters, or between a clone and its original. Calls block and throw [CairnException].
///
/// @param root the opened `storage`
public record ScheduleHistories(
    ExternalStorage root, StorageConfig storage, Function<StorageConfig, ExternalStorage> opener) {
  private static final String ORIGINS = ScheduleCatalog.DIRECTORY + "origins/";

  /// How a history began, in the file `schedule/origins/ID`. A cluster's first has no such file.
  ///
  /// @param earlier the cluster's other histories at that time; empty if it began on other servers
  record Origin(long clusterId, String cause, List<LastWrite> earlier) {}

  record LastWrite(long catalog, long ts) {}

  /// The catalog to restore from.
  ///
  /// @param isSuperseded whether another history follows it
  public record Choice(long id, boolean isSuperseded, List<String> warnings) {}

  /// @param good its verified backups, oldest first
  private record History(long id, Origin origin, long lastWriteTs, List<FullEntry> good) {
    boolean follows(History other) {
      return origin.earlier().stream()
          .anyMatch(seen -> seen.catalog() == other.id && seen.ts() >= other.lastWriteTs);
    }

    boolean isInLineWith(History other) {
      return id == other.id || follows(other) || other.follows(this);
    }

    boolean hasBackupBy(long ts) {
      return good.stream().anyMatch(backup -> backup.earliestPoint() <= ts);
    }

    String describe() {
      return "%s (%s%s)"
          .formatted(
              Long.toUnsignedString(id),
              good.isEmpty()
                  ? "no readable backup"
                  : "last backup at " + Timestamps.toInstant(good.getLast().backupTs()),
              id == origin.clusterId()
                  ? ""
                  : "; a history of cluster %s that began because %s"
                      .formatted(
                          Long.toUnsignedString(origin.clusterId()),
                          origin.cause().replaceAll("\\p{Cc}", "?")));
    }
  }

  /// Writes the origin of a history, unless it has one. Call it before the catalog's first entry.
  public void recordOrigin(long clusterId, BackupHistoryRecord history) {
    if (origin(history.getId()).clusterId() == clusterId) {
      return;
    }
    var earlier =
        ScheduleCatalog.clusters(root).stream()
            .filter(id -> !history.getElsewhere() && origin(id).clusterId() == clusterId)
            .map(id -> new LastWrite(id, read(id).lastWriteTs()))
            .toList();
    JsonFile.write(
        root, ORIGINS + history.getId(), new Origin(clusterId, history.getCause(), earlier));
  }

  /// Chooses the last history that has a backup from `ts` or before.
  ///
  /// @param wanted 0 for any; a cluster's id for its first history and those that follow it; or the
  ///   id of a later history
  public Choice choose(long wanted, long ts) {
    var ids = ScheduleCatalog.clusters(root);
    if (ids.isEmpty()) {
      throw new StorageException(
          root.location() + " holds no scheduled backups; for others, give --full and --log");
    }
    var all =
        ids.stream()
            .filter(id -> wanted == 0 || id == wanted || origin(id).clusterId() == wanted)
            .map(this::read)
            .toList();
    var named = all.stream().filter(one -> one.id() == wanted).findAny();
    var candidates = all.stream().filter(one -> named.map(one::isInLineWith).orElse(true)).toList();
    var chosen =
        candidates.stream()
            .filter(one -> one.hasBackupBy(ts))
            .reduce((one, other) -> other.follows(one) ? other : one)
            .or(() -> candidates.stream().reduce((one, other) -> other.follows(one) ? one : other))
            .filter(one -> candidates.stream().allMatch(one::isInLineWith))
            .orElseThrow(() ->
                new StorageException(
                    "choose a cluster with --cluster-id; %s holds the scheduled backups of %s"
                        .formatted(
                            root.location(), describe(ids.stream().map(this::read).toList()))));
    var others =
        ids.stream()
            .filter(
                id -> id != chosen.id() && origin(id).clusterId() == chosen.origin().clusterId())
            .map(this::read)
            .filter(one -> !chosen.follows(one))
            .toList();
    return new Choice(
        chosen.id(),
        others.stream().anyMatch(one -> one.follows(chosen)),
        others.isEmpty()
            ? List.of()
            : List.of(
                "this restores the history %s, not %s"
                    .formatted(chosen.describe(), describe(others))));
  }

  /// Chooses for a cluster whose history is `current`: that one, or for an earlier time the last of
  /// those that it follows.
  public Choice chooseOwn(long current, long ts) {
    var own = read(current);
    var earlier =
        own.hasBackupBy(ts)
            ? List.<History>of()
            : own.origin().earlier().stream()
                .map(seen -> read(seen.catalog()))
                .filter(own::follows)
                .toList();
    var chosen =
        earlier.stream()
            .filter(one -> one.hasBackupBy(ts))
            .reduce((one, other) -> other.follows(one) ? other : one)
            .filter(one -> earlier.stream().allMatch(one::isInLineWith))
            .orElse(own);
    var others =
        chosen.hasBackupBy(ts)
            ? List.<History>of()
            : ScheduleCatalog.clusters(root).stream()
                .map(this::read)
                .filter(one -> one.hasBackupBy(ts))
                .toList();
    if (!others.isEmpty()) {
      throw new StorageException(
          "the cluster's own history has no backup from that time in %s, and those of %s may be of another cluster or copy; `cairn restore point --cluster-id` reads any history"
              .formatted(root.location(), describe(others)));
    }
    return new Choice(chosen.id(), false, List.of());
  }

  /// The ids of the clusters that have catalogs here.
  public Set<Long> clusterIds() {
    return ScheduleCatalog.clusters(root).stream()
        .map(id -> origin(id).clusterId())
        .collect(Collectors.toSet());
  }

  private static String describe(List<History> histories) {
    return histories.stream().map(History::describe).collect(Collectors.joining(", "));
  }

  /// A history whose origin is damaged, or has another key, counts as a cluster of its own.
  private Origin origin(long id) {
    var first = new Origin(id, "", List.of());
    try {
      var stored = JsonFile.read(new StrictStorage(root), ORIGINS + id, Origin.class);
      return stored == null ? first : stored;
    } catch (StorageException _) {
      return first;
    }
  }

  private History read(long id) {
    var catalog = new ScheduleCatalog(root, id);
    var contents = catalog.read();
    var good =
        contents.backups().stream().filter(one -> one.state() == Retention.State.GOOD).toList();
    var claims = new ArrayList<>(catalog.claims().list());
    if (!contents.logs().isEmpty()) {
      claims.addAll(claimsOn(contents.logs().getLast()));
    }
    // Release 0.4 writes no claims.
    long lastWriteTs =
        claims.stream()
            .mapToLong(Claim::ts)
            .max()
            .orElse(good.isEmpty() ? 0 : good.getLast().backupTs());
    return new History(id, origin(id), lastWriteTs, good);
  }

  /// A log that is damaged or out of reach must not prevent the use of another.
  private List<Claim> claimsOn(LogEntry entry) {
    try (var log =
        opener.apply(
            entry.hasOwnFiles()
                ? storage.resolve(entry.name())
                : storage.withLocation(entry.location()))) {
      var header = JsonFile.read(log, LogHeader.NAME, LogHeader.class);
      return header == null ? List.of() : ClaimFiles.ofLog(log, header.startTs()).list();
    } catch (CairnException _) {
      return List.of();
    }
  }
}
