package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.tso.Timestamps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks snapshot isolation: all writes of a transaction are visible from its commit ts, and no
/// other commit falls between a key's conflict check and the commit. It records every outcome and
/// read, and verifies them at the end.
final class SnapshotIsolationChecker {
  /// Marks a delete.
  static final String GONE = "-";

  /// Marks a lock-only mutation.
  static final String UNCHANGED = "=";

  private final Map<Long, WriteSet> transactions = new HashMap<>();
  private final Map<Long, Long> commits = new TreeMap<>();
  private final Set<Long> rolledBack = new HashSet<>();
  private final List<ObservedRead> seen = new ArrayList<>();

  /// A transaction's intended writes.
  ///
  /// @param checkedAt the ts of each key's conflict check; blind writes are omitted
  record WriteSet(Map<String, String> values, Map<String, Long> checkedAt) {}

  private record ObservedRead(long at, String key, String value) {}

  private record Change(long commitTs, long startTs, String value) {}

  void recordStart(long startTs, WriteSet written) {
    transactions.put(startTs, written);
  }

  void committed(long startTs, long commitTs) {
    assertThat(rolledBack)
        .as("committed at %d after its rollback", commitTs)
        .doesNotContain(startTs);
    Long before = commits.putIfAbsent(startTs, commitTs);
    assertThat(before == null ? commitTs : before).as("commit of %d", startTs).isEqualTo(commitTs);
  }

  void rolledBack(long startTs) {
    assertThat(commits).as("rolled back after its commit").doesNotContainKey(startTs);
    rolledBack.add(startTs);
  }

  @Nullable Long commitOf(long startTs) {
    return commits.get(startTs);
  }

  boolean isRolledBack(long startTs) {
    return rolledBack.contains(startTs);
  }

  int commits() {
    return commits.size();
  }

  void recordRead(long at, String key, String value) {
    seen.add(new ObservedRead(at, key, value));
  }

  Set<Long> commitTimestamps() {
    return Set.copyOf(commits.values());
  }

  /// The expected value of a key.
  String valueAt(String key, long timestamp) {
    String value = GONE;
    for (var change : changes(key)) {
      if (!Timestamps.isAfter(change.commitTs, timestamp) && !change.value.equals(UNCHANGED)) {
        value = change.value;
      }
    }
    return value;
  }

  private WriteSet written(long startTs) {
    return Objects.requireNonNull(transactions.get(startTs));
  }

  private List<Change> changes(String key) {
    var changes = new ArrayList<Change>();
    commits.forEach((startTs, commitTs) -> {
      var value = written(startTs).values().get(key);
      if (value != null) {
        changes.add(new Change(commitTs, startTs, value));
      }
    });
    changes.sort((one, other) -> Long.compareUnsigned(one.commitTs, other.commitTs));
    return changes;
  }

  void verify(List<String> keys) {
    for (String key : keys) {
      var changes = changes(key);
      for (int i = 1; i < changes.size(); i++) {
        var change = changes.get(i);
        Long checkedAt = written(change.startTs).checkedAt().get(key);
        if (checkedAt != null) {
          assertThat(changes.get(i - 1).commitTs)
              .as("commit of %s that %d did not notice", key, change.startTs)
              .isLessThanOrEqualTo(checkedAt);
        }
      }
    }
    for (var one : seen) {
      assertThat(one.value).as("%s at %d", one.key, one.at).isEqualTo(valueAt(one.key, one.at));
    }
  }
}
