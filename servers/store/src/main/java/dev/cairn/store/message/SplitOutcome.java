package dev.cairn.store.message;

import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import java.util.List;

/// The result of a split request.
public sealed interface SplitOutcome {
  /// The Region was split, and each part is serving or about to.
  ///
  /// @param regions the resulting Regions, in key order
  record Done(List<Region> regions) implements SplitOutcome {
    public Done {
      regions = List.copyOf(regions);
    }
  }

  /// The split failed.
  ///
  /// @param error the reason; after StaleCommand the split may still take effect
  record Refused(RegionError error) implements SplitOutcome {}
}
