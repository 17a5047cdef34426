package dev.cairn.sim.check;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The writes of optimistic transactions as their clients saw them, from which follows the state at
/// any timestamp. An empty value is a deletion.
public final class CommitHistory {
  private final Map<String, TreeMap<Long, Optional<String>>> committed = new TreeMap<>();
  private final Map<String, List<Undetermined>> undetermined = new TreeMap<>();
  private final SortedSet<String> keys = new TreeSet<>();
  private final List<Long> commitTimestamps = new ArrayList<>();

  private record Undetermined(long startTs, Optional<String> value) {}

  public void addCommitted(long commitTs, Map<String, Optional<String>> writes) {
    keys.addAll(writes.keySet());
    commitTimestamps.add(commitTs);
    writes.forEach(
        (key, value) -> committed.computeIfAbsent(key, _ -> new TreeMap<>()).put(commitTs, value));
  }

  /// Adds a transaction that may have committed at any timestamp after `startTs`.
  public void addUndetermined(long startTs, Map<String, Optional<String>> writes) {
    keys.addAll(writes.keySet());
    writes.forEach((key, value) ->
        undetermined
            .computeIfAbsent(key, _ -> new ArrayList<>())
            .add(new Undetermined(startTs, value)));
  }

  /// The acknowledged writes of a key, by commit ts.
  public NavigableMap<Long, Optional<String>> versions(String key) {
    return committed.getOrDefault(key, new TreeMap<>());
  }

  /// Every key that may have been written.
  public SortedSet<String> keys() {
    return keys;
  }

  /// One for each committed transaction.
  public List<Long> commitTimestamps() {
    return commitTimestamps;
  }

  /// The values that `key` may have at `ts`: one, unless an undetermined transaction wrote it last.
  public Set<Optional<String>> valuesAt(String key, long ts) {
    var newest = committed.getOrDefault(key, new TreeMap<>()).floorEntry(ts);
    var values = new LinkedHashSet<Optional<String>>();
    values.add(newest == null ? Optional.empty() : newest.getValue());
    for (var write : undetermined.getOrDefault(key, List.of())) {
      // A transaction that started before a commit cannot overwrite it: that is a write conflict.
      if (write.startTs() < ts && (newest == null || write.startTs() >= newest.getKey())) {
        values.add(write.value());
      }
    }
    return values;
  }
}
