package dev.cairn.sim.check;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The keys that are imported, deleted with their history or destroyed, as their client saw it.
/// Each is written at most once.
public final class BreakKeyHistory {
  private static final long NEVER = Long.MAX_VALUE;

  private final NavigableMap<String, Life> keys = new TreeMap<>();
  private boolean hasUnloggedDeletion;
  private int runningDeletions;

  /// From which timestamps on a key may and must exist, and may and must be gone.
  private static final class Life {
    private final String value;
    private final long mayExist;
    private long mustExist = NEVER;
    private long mayBeGone = NEVER;
    private long mustBeGone = NEVER;

    Life(String value, long mayExist) {
      this.value = value;
      this.mayExist = mayExist;
    }
  }

  /// Call it before the write is sent. `ts` is at most its commit ts.
  public void beginWrite(String key, String value, long ts) {
    keys.put(key, new Life(value, ts));
  }

  /// The write was acknowledged, and every read at `ts` or later sees it.
  public void acknowledgeWrite(String key, long ts) {
    Objects.requireNonNull(keys.get(key)).mustExist = ts;
  }

  /// Call it before a deletion or destruction is sent. `ts` is already allocated.
  public void beginRemoval(Predicate<String> isRemoved, long ts) {
    lives(isRemoved).forEach(life -> life.mayBeGone = Math.min(life.mayBeGone, ts));
  }

  /// It was acknowledged before `ts` was allocated. An undetermined write may still follow it.
  public void acknowledgeRemoval(Predicate<String> isRemoved, long ts) {
    lives(isRemoved)
        .filter(life -> life.mustExist != NEVER)
        .forEach(life -> life.mustBeGone = Math.min(life.mustBeGone, ts));
  }

  private Stream<Life> lives(Predicate<String> condition) {
    return keys.entrySet().stream()
        .filter(entry -> condition.test(entry.getKey()))
        .map(Map.Entry::getValue);
  }

  /// Call it before each request for a range deletion.
  public void beginDeletion() {
    runningDeletions++;
  }

  /// @param mayBeUnlogged whether it is undetermined, or a store without the log backup task made
  ///   it
  public void endDeletion(boolean mayBeUnlogged) {
    runningDeletions--;
    hasUnloggedDeletion |= mayBeUnlogged;
  }

  /// Whether there is a range deletion that no store has promised to be in the log backup.
  public boolean mayHaveUnloggedDeletion() {
    return hasUnloggedDeletion || runningDeletions > 0;
  }

  /// Every key that may have been written.
  public Set<String> keys() {
    return keys.keySet();
  }

  /// The values that `key` may have after a restore to `ts`.
  public Set<Optional<String>> valuesAt(String key, long ts) {
    var life = keys.get(key);
    var values = new LinkedHashSet<Optional<String>>();
    if (life != null && ts >= life.mayExist && ts < life.mustBeGone) {
      values.add(Optional.of(life.value));
    }
    if (life == null || ts < life.mustExist || ts >= life.mayBeGone) {
      values.add(Optional.empty());
    }
    return values;
  }
}
