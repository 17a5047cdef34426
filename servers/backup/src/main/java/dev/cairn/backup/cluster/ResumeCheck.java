package dev.cairn.backup.cluster;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.ColumnFamily;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/// Finds out, without changing the target, whether clients have written to it since a restore was
/// interrupted.
///
/// An unfinished part may be loaded to any extent, so each of its pairs is looked up. The checksum
/// of those that are absent and that of the target must then add up to that of the backup.
///
/// Blocking. [#lookUp] is thread-safe; call the rest after it.
final class ResumeCheck {
  private final RestoreTarget target;
  private final long commitTs;
  private final RestoreSurvey absent;
  private final LongSupplier nowSeconds;
  private volatile boolean hasLoadedRaw;
  private volatile boolean hasAbsentRaw;

  /// @param absent an empty survey
  ResumeCheck(RestoreTarget target, long commitTs, RestoreSurvey absent, LongSupplier nowSeconds) {
    this.target = target;
    this.commitTs = commitTs;
    this.absent = absent;
    this.nowSeconds = nowSeconds;
  }

  /// Looks up pairs of an unfinished part. Throws if the target has another value for one.
  void lookUp(List<RestorePair> pairs) {
    // Under a prefix, the raw and the transactional keys of one part lie far apart.
    var raw = pairs.stream().filter(pair -> pair.rawFamily() != null).toList();
    var absentRaw = absentOf(raw);
    absent.add(absentRaw);
    absent.add(absentOf(pairs.stream().filter(pair -> pair.rawFamily() == null).toList()));
    if (absentRaw.size() < raw.size()) {
      hasLoadedRaw = true;
    }
    if (!absentRaw.isEmpty()) {
      hasAbsentRaw = true;
    }
  }

  private List<RestorePair> absentOf(List<RestorePair> pairs) {
    var checksums = new PairChecksum();
    var expected = new EnumMap<ColumnFamily, NavigableMap<Key, Long>>(ColumnFamily.class);
    for (var pair : pairs) {
      for (var put : pair.stored(commitTs)) {
        expected
            .computeIfAbsent(put.family(), _ -> new TreeMap<>())
            .put(Key.of(put.key()), checksums.add(put.family(), put.key(), put.value()));
      }
    }
    var loaded = new HashSet<Map.Entry<ColumnFamily, Key>>();
    expected.forEach((family, byKey) -> findLoaded(family, byKey, loaded));
    var missing = new ArrayList<>(pairs);
    missing.removeIf(pair ->
        pair.stored(commitTs).stream()
            .allMatch(put -> loaded.contains(Map.entry(put.family(), Key.of(put.key())))));
    return missing;
  }

  private void findLoaded(
      ColumnFamily family,
      NavigableMap<Key, Long> expected,
      Set<Map.Entry<ColumnFamily, Key>> loaded) {
    byte[] last = expected.lastKey().bytes();
    var range = new KeyRange(expected.firstKey(), Key.of(Arrays.copyOf(last, last.length + 1)));

    target.list(
        family,
        range,
        nowSeconds.getAsLong(),
        (key, checksum) -> {
          var wanted = expected.get(key);
          if (wanted != null && wanted != checksum) {
            throw clientsWrote(
                "the stored key \"%s\" has another value".formatted(Printable.of(key.bytes())));
          }
          if (wanted != null) {
            loaded.add(Map.entry(family, key));
          }
        });
  }

  /// Throws unless the target has exactly the backup without the absent pairs.
  ///
  /// @param liveAt the time of both checksums
  void requireNoOtherChanges(PairChecksum ofTarget, PairChecksum ofBackup, long liveAt) {
    var completed = absent.checksum(liveAt);
    completed.add(ofTarget);
    if (!completed.matches(ofBackup)) {
      throw clientsWrote("it differs from what the restore has loaded");
    }
  }

  /// Whether a client may have deleted a raw key unnoticed, as it looks like one not yet loaded.
  boolean mayMissRawDeletions() {
    return hasLoadedRaw && hasAbsentRaw;
  }

  private static CairnException clientsWrote(String evidence) {
    return new CairnException(
        ErrorCode.REQUEST_FAILED,
        "clients have written to the target since the restore began: "
            + evidence
            + "; nothing was changed. Add --overwrite to discard such writes and continue, or give the restore up with 'cairn restore abort'");
  }
}
