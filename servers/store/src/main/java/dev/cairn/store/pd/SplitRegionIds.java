package dev.cairn.store.pd;

import java.util.List;

/// The ids that PD allocates for one new Region of a split.
///
/// @param peers one id for each peer of the Region being split
public record SplitRegionIds(long region, List<Long> peers) {
  public SplitRegionIds {
    peers = List.copyOf(peers);
  }
}
