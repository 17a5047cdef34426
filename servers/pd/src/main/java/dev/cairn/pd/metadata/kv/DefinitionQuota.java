package dev.cairn.pd.metadata.kv;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Limits the bytes of each kind of record that users define, because PD keeps all of them in
/// memory. A batch that would take a kind beyond the limit throws [IllegalArgumentException] and
/// changes nothing. One that adds no bytes always passes.
///
/// Every change of these records must go through this object. Thread-safe.
public final class DefinitionQuota implements MetaStore {
  private final MetaStore meta;
  private final long bytesMax;
  private final List<Kind> kinds;

  /// Each kind gets 1/64 of the heap, since its objects are many times as large as its records.
  public DefinitionQuota(MetaStore meta, long heapBytes) {
    this.meta = meta;
    this.bytesMax = heapBytes / 64;
    this.kinds =
        List.of(
            new Kind("keyspaces", MetaKeys.KEYSPACES, meta),
            new Kind("placement rules", MetaKeys.RULES, meta),
            new Kind("rule groups", MetaKeys.RULE_GROUPS, meta),
            new Kind("Region label rules", MetaKeys.REGION_LABELS, meta));
  }

  @Override
  public byte @Nullable [] get(Key key) {
    return meta.get(key);
  }

  @Override
  public List<Entry> range(KeyRange range, int limit) {
    return meta.range(range, limit);
  }

  @Override
  public void apply(MetaBatch batch) {
    MetaStore.await(submit(batch));
  }

  @Override
  public synchronized CompletionStage<Void> submit(MetaBatch batch) {
    var sizes = new HashMap<Key, Integer>();
    batch.forEach((key, value) -> sizes.put(key, size(key, value)), key -> sizes.put(key, 0));
    for (var kind : kinds) {
      long growth = kind.growth(sizes);
      if (growth > 0 && kind.bytes + growth > bytesMax) {
        throw new IllegalArgumentException(
            "the %s would take %d bytes, but PD's limit is %d; remove or shorten some, or give PD more memory"
                .formatted(kind.name, kind.bytes + growth, bytesMax));
      }
    }
    kinds.forEach(kind -> sizes.forEach(kind::resize));
    return meta.submit(batch);
  }

  private static int size(Key key, byte[] value) {
    return key.length() + value.length;
  }

  private static final class Kind {
    private final String name;
    private final KeyRange range;
    private final Map<Key, Integer> sizes = new HashMap<>();
    private long bytes;

    Kind(String name, KeyRange range, MetaView meta) {
      this.name = name;
      this.range = range;
      meta.range(range, Integer.MAX_VALUE)
          .forEach(entry -> resize(entry.key(), size(entry.key(), entry.value())));
    }

    long growth(Map<Key, Integer> changes) {
      return changes.entrySet().stream()
          .filter(change -> range.contains(change.getKey()))
          .mapToLong(change -> change.getValue() - sizes.getOrDefault(change.getKey(), 0))
          .sum();
    }

    /// Size 0 is a deleted record.
    void resize(Key key, int size) {
      if (range.contains(key)) {
        var before = size == 0 ? sizes.remove(key) : sizes.put(key, size);
        bytes += size - (before == null ? 0 : before);
      }
    }
  }
}
