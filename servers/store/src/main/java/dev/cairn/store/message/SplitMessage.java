package dev.cairn.store.message;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.pd.SplitRegionIds;
import dev.cairn.store.region.RegionSize;
import java.util.List;
import java.util.function.Consumer;

/// The messages of a split, in the order in which they occur.

public sealed interface SplitMessage extends PeerMessage {
  /// The Region may have shrunk since its last split check.
  record SizeChanged() implements SplitMessage {}

  /// The result of a split check under epoch `version`.
  ///
  /// @param splitKeys empty unless the Region is to be split
  /// @param bucketKeys empty if the Region is too small for buckets
  record Checked(long version, RegionSize size, List<Key> splitKeys, List<Key> bucketKeys)
      implements SplitMessage {}

  /// A split check met a corrupt file.
  record CheckFailed() implements SplitMessage {}

  /// Splits the Region at `keys`, which were chosen under epoch `version`.
  record Request(long version, List<Key> keys, Consumer<SplitOutcome> callback)
      implements SplitMessage {}

  /// PD has allocated ids for the new Regions of `request`.
  record IdsAllocated(Request request, List<SplitRegionIds> ids) implements SplitMessage {}

  /// A split that needs no flush is written to the engine; the new Regions have no logs yet.
  record Written(Applied split) implements SplitMessage {}

  /// The split at `index` is applied, and its new peers may be opened.
  ///
  /// @param regions all resulting Regions, including this peer's
  /// @param created the new ones that get a peer on this store
  record Applied(long index, long term, List<Region> regions, List<Region> created)
      implements SplitMessage {}

  /// For an uninitialized peer: a local split has created its Region, with data.
  record Initialize(Region region, boolean campaign) implements SplitMessage {}
}
