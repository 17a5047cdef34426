package dev.cairn.pd.cluster;

import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.kv.MetaView;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The size of the largest gRPC message that each store accepts, which depends on its memory. A
/// store proposes no Raft entry that another could not receive. The limits are persisted, because a
/// store that is down must catch up later.
///
/// Not thread-safe.
public final class MessageLimits {
  private final StoresInfo stores;
  private final Map<Long, Long> bytesByStore = new TreeMap<>();
  private final Set<Long> unsaved = new TreeSet<>();

  MessageLimits(MetaView meta, StoresInfo stores) {
    this.stores = stores;
    for (var pair : meta.range(MetaKeys.MESSAGE_LIMITS, Integer.MAX_VALUE)) {
      bytesByStore.put(MetaKeys.id(pair.key()), MetaNumberCodec.decode(pair.key(), pair.value()));
    }
  }

  /// Notes the limit of a registered store. 0 means unknown.
  public void report(long store, long bytes) {
    if (bytes <= 0 || stores.get(store) == null || stores.isGone(store)) {
      return;
    }
    var previous = bytesByStore.put(store, bytes);
    if (previous == null || previous != bytes) {
      unsaved.add(store);
    }
  }

  /// The lowest limit of the stores other than `store`, if any has reported one.
  public OptionalLong lowestExcept(long store) {
    return bytesByStore.entrySet().stream()
        .filter(entry -> entry.getKey() != store)
        .mapToLong(Map.Entry::getValue)
        .min();
  }

  /// Adds the new limits to `batch`, and drops those of removed stores.
  void collectUnsaved(MetaBatch batch) {
    for (long store : List.copyOf(bytesByStore.keySet())) {
      if (stores.isGone(store)) {
        bytesByStore.remove(store);
        batch.delete(MetaKeys.messageLimit(store));
      } else if (unsaved.contains(store)) {
        batch.put(MetaKeys.messageLimit(store), bytesByStore.getOrDefault(store, 0L));
      }
    }
    unsaved.clear();
  }
}
