package dev.cairn.backup.restore;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.base.bytes.Key;
import dev.cairn.engine.ColumnFamily;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// What really happened to one key, and the states that follow from it. It knows times, but nothing
/// of positions or files.
final class ModelHistory {
  final Key key;
  private final List<Applied> versions = new ArrayList<>();
  private final TreeMap<Long, Map<ColumnFamily, BackupRecord>> rawStates = new TreeMap<>();
  private final TreeSet<Long> rangeDeletions = new TreeSet<>();

  /// For each stamp, the latest time as of which the log has this key's Region.
  private final TreeMap<Long, Long> logged = new TreeMap<>();

  private long snapshotTime;

  private record Applied(long time, BackupRecord.Version version) {}

  ModelHistory(Key key) {
    this.key = key;
    rawStates.put(0L, Map.of());
    rangeDeletions.add(0L);
  }

  void apply(long time, BackupRecord record) {
    var raw = new TreeMap<>(rawStates.lastEntry().getValue());
    switch (record) {
      case BackupRecord.Version version when version.key().equals(key) ->
          versions.add(new Applied(time, version));
      case BackupRecord.VersionsDeleted(var range) when range.contains(key) ->
          rangeDeletions.add(time);
      case BackupRecord.Raw pair when pair.key().equals(key) ->
          raw.compute(pair.family(), (_, _) -> pair.value() == null ? null : pair);
      case BackupRecord.RawDeleted(var family, var range) when range.contains(key) ->
          raw.remove(family);
      default -> {}
    }
    rawStates.put(time, raw);
  }

  void onLogged(long time, long stamp) {
    logged.merge(stamp, time, Math::max);
  }

  void onSnapshot(long time) {
    snapshotTime = time;
  }

  /// The stored versions, newest first.
  List<BackupRecord.Version> versions() {
    return versionsSince(rangeDeletions.last());
  }

  List<BackupRecord> rawPairs() {
    return List.copyOf(rawStates.lastEntry().getValue().values());
  }

  /// What a full backup reads now.
  List<BackupRecord> read(long ts) {
    return state(Long.MAX_VALUE, ts);
  }

  /// What a restore to `ts` must have.
  List<BackupRecord> expected(long ts) {
    long time = logged.headMap(ts, true).values().stream().reduce(snapshotTime, Math::max);
    return state(time, ts);
  }

  private List<BackupRecord> state(long time, long ts) {
    var state = new ArrayList<>(rawStates.headMap(time, true).lastEntry().getValue().values());
    versionsSince(rangeDeletions.headSet(time, true).last()).stream()
        .filter(version -> version.commitTs() <= ts)
        .findFirst()
        .filter(version -> version.value() != null)
        .ifPresent(state::add);
    return state;
  }

  private List<BackupRecord.Version> versionsSince(long time) {
    return versions.reversed().stream()
        .filter(applied -> applied.time() > time)
        .map(Applied::version)
        .sorted(Comparator.comparingLong(BackupRecord.Version::commitTs).reversed())
        .toList();
  }
}
