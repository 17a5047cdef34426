package dev.cairn.server.region;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RegionError;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Deletes data from the Regions that have a replica on this store.
public interface RangeDestroyer {
  /// Deletes this store's part of the range; see [dev.cairn.store.Store#destroyRange].
  void destroyRange(KeyRange range, Consumer<@Nullable RegionError> done);
}
