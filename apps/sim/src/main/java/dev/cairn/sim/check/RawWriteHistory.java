package dev.cairn.sim.check;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The writes to raw keys that each have one writer, and the values that a backup may hold for
/// them. An empty value is a deletion.
public final class RawWriteHistory {
  private final Map<String, List<Write>> byKey = new TreeMap<>();

  /// A write to one key. Until it is acknowledged, it may take effect at any time or never.
  public static final class Write {
    private final String key;
    private final Optional<String> value;
    private final long precedingTs;
    private long store;
    private long backedUpTs = Long.MAX_VALUE;

    private Write(String key, Optional<String> value, long precedingTs) {
      this.key = key;
      this.value = value;
      this.precedingTs = precedingTs;
    }

    public String key() {
      return key;
    }

    public void acknowledge(long byStore) {
      store = byStore;
    }

    /// From `ts` on, a restore must not return a value that this write replaced.
    public void markBackedUp(long ts) {
      backedUpTs = Math.min(backedUpTs, ts);
    }

    private boolean isAcknowledged() {
      return store != 0;
    }
  }

  /// Records a write before it is sent. `precedingTs` is any timestamp allocated earlier.
  public Write invoke(String key, Optional<String> value, long precedingTs) {
    var write = new Write(key, value, precedingTs);
    byKey.computeIfAbsent(key, _ -> new ArrayList<>()).add(write);
    return write;
  }

  /// Forgets a write that certainly had no effect.
  public void discard(Write write) {
    writesOf(write.key).remove(write);
  }

  /// Every key that may have been written, in order.
  public Set<String> keys() {
    return byKey.keySet();
  }

  /// For each key, the last write that one of `stores` acknowledged.
  public List<Write> lastAcknowledged(LongPredicate stores) {
    return byKey.values().stream()
        .flatMap(writes ->
            writes.reversed().stream()
                .filter(write -> write.isAcknowledged() && stores.test(write.store))
                .limit(1))
        .toList();
  }

  /// The values that the key may have had since `write`.
  public Set<Optional<String>> valuesSince(Write write) {
    return values(write.key, write, Long.MAX_VALUE);
  }

  /// The values that a restore to `ts` may give the key.
  public Set<Optional<String>> valuesAt(String key, long ts) {
    var oldest = writesOf(key).reversed().stream().filter(write -> write.backedUpTs <= ts);
    return values(key, oldest.findFirst().orElse(null), ts);
  }

  private Set<Optional<String>> values(String key, @Nullable Write oldest, long ts) {
    var values = new LinkedHashSet<Optional<String>>();
    boolean reached = oldest == null;
    if (reached) {
      values.add(Optional.empty());
    }
    for (var write : writesOf(key)) {
      reached |= write.equals(oldest);
      if ((reached || !write.isAcknowledged()) && write.precedingTs < ts) {
        values.add(write.value);
      }
    }
    return values;
  }

  private List<Write> writesOf(String key) {
    return byKey.getOrDefault(key, new ArrayList<>());
  }
}
