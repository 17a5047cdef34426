package dev.cairn.backup.restore;

import com.google.common.collect.Sets;
import dev.cairn.backup.format.DefinitionsFile;
import dev.cairn.backup.format.DefinitionsFile.Item;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.FullManifest.Keyspace;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.LogEvents;
import dev.cairn.backup.format.LogInventory;
import dev.cairn.backup.history.HistoryFile;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.net.revocation.RevokedKeys;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The definitions that belong to a restored state.
///
/// @param isRecorded false for a backup of a release that recorded only keyspaces
/// @param keyspaceIdFloor the source has used or skipped the ids below it, if only later
/// @param revokedKeys also those that were revoked after the restored time
/// @param uncertain the names of those that changed at about the restored time
/// @param warnings about lost files, in which they may have changed
public record RestoredDefinitions(
    boolean isRecorded,
    List<Keyspace> keyspaces,
    int keyspaceIdFloor,
    List<Item> items,
    RevokedKeys revokedKeys,
    List<String> uncertain,
    List<String> warnings) {
  static RestoredDefinitions ofFull(ExternalStorage full, FullManifest manifest) {
    var file = readFull(full);
    return combine(manifest, file, null, 0, lossOfFull(full, file));
  }

  private static List<String> lossOfFull(ExternalStorage full, @Nullable DefinitionsFile file) {
    return file == null && HistoryFile.impliesDefinitions(full)
        ? List.of(
            "the definitions, such as quotas and revoked keys, are lost, because %s in %s is missing"
                .formatted(DefinitionsFile.NAME, full.location()))
        : List.of();
  }

  RestoredDefinitions withRevoked(RevokedKeys more) {
    return new RestoredDefinitions(
        isRecorded, keyspaces, keyspaceIdFloor, items, revokedKeys.with(more), uncertain, warnings);
  }

  /// The last definitions up to `ts`. If the next change may have come before `ts`, what it added
  /// is included: a spare definition does less harm than a missing one.
  static RestoredDefinitions at(
      long ts,
      ExternalStorage full,
      FullManifest manifest,
      ExternalStorage log,
      LogBackupIndex index) {
    var times = LogEvents.DEFINITIONS.list(log);
    dropDamaged(times.headSet(ts, true).descendingSet(), log, index);
    dropDamaged(times.tailSet(ts, false), log, index);
    var beforeTs = times.floor(ts);
    var afterTs = times.higher(ts);
    var before = readFull(full);
    var after = afterTs == null ? null : LogEvents.DEFINITIONS.read(log, afterTs);
    if (beforeTs != null && (before == null || Timestamps.isAfter(beforeTs, before.ts()))) {
      before = LogEvents.DEFINITIONS.read(log, beforeTs);
    }
    long knownTs = before == null ? 0 : before.ts();
    var warnings =
        index.lostDefinitions(times).stream()
            .filter(lost ->
                Timestamps.isAfter(lost.ts(), knownTs) && Timestamps.isBefore(lost.sinceTs(), ts))
            .min(Comparator.comparingLong(LogInventory.Definitions::sinceTs))
            .map(lost ->
                "the definitions, such as keyspaces and quotas, are complete only up to %s, because %s is missing or damaged"
                    .formatted(
                        RestoreWindow.describe(Timestamps.max(knownTs, lost.sinceTs())),
                        LogEvents.DEFINITIONS.name(lost.ts())));
    return combine(
            manifest,
            before,
            after != null && Timestamps.isBefore(after.sinceTs(), ts) ? after : null,
            KeyspaceHistory.lastIdFloor(log, times.tailSet(ts, false)),
            warnings.stream().toList())
        .withRevoked(BackedUpRevocations.ofLog(log));
  }

  /// Removes the damaged files at the start of `times`, if an inventory reports them as lost or the
  /// full backup is newer.
  private static void dropDamaged(
      NavigableSet<Long> times, ExternalStorage log, LogBackupIndex index) {
    var recorded =
        index.lostDefinitions(Set.of()).stream().map(LogInventory.Definitions::ts).toList();
    while (!times.isEmpty()
        && (recorded.contains(times.first())
            || !Timestamps.isAfter(times.first(), index.header().truncatedTs()))
        && LogEvents.DEFINITIONS.readIfIntact(log, times.first()).isEmpty()) {
      times.removeFirst();
    }
  }

  private static @Nullable DefinitionsFile readFull(ExternalStorage full) {
    return JsonFile.read(full, DefinitionsFile.NAME, DefinitionsFile.class);
  }

  private static RestoredDefinitions combine(
      FullManifest manifest,
      @Nullable DefinitionsFile before,
      @Nullable DefinitionsFile after,
      int laterIdFloor,
      List<String> warnings) {

    var items = new LinkedHashMap<String, Item>();
    if (before != null) {

      otherItems(before).forEach(item -> items.put(item.describe(), item));
    }
    var uncertain = new TreeSet<String>();
    if (after != null) {
      Sets.symmetricDifference(Set.copyOf(items.values()), Set.copyOf(otherItems(after)))
          .forEach(item -> uncertain.add(item.describe()));

      otherItems(after).forEach(item -> items.putIfAbsent(item.describe(), item));
    }
    return new RestoredDefinitions(
        before != null || after != null,
        manifest.rawFormat() == RawFormat.V2
            ? KeyspaceHistory.merge(before, manifest, after)
            : manifest.keyspaces(),
        Math.max(laterIdFloor, before == null ? 0 : KeyspaceHistory.idFloor(before)),
        List.copyOf(items.values()),
        BackedUpRevocations.of(before),
        List.copyOf(uncertain),
        warnings);
  }

  private static List<Item> otherItems(DefinitionsFile file) {
    return file.items().stream()
        .filter(item -> !KeyspaceHistory.isIdFloor(item) && !BackedUpRevocations.isRevocation(item))
        .toList();
  }
}
