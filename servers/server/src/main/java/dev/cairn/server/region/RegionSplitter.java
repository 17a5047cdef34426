package dev.cairn.server.region;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.store.message.SplitOutcome;
import java.util.List;
import java.util.function.Consumer;

/// Splits Regions on a client's request.
public interface RegionSplitter {
  /// Splits a Region at keys in stored form; see [dev.cairn.store.Store#split].
  void split(RegionContext context, List<Key> keys, Consumer<SplitOutcome> done);
}
