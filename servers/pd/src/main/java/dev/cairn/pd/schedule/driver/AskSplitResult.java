package dev.cairn.pd.schedule.driver;

import java.util.List;

/// The response to a leader's request for split ids.
public sealed interface AskSplitResult {
  /// The ids allocated for the new Regions.
  record Allocated(List<NewRegion> regions) implements AskSplitResult {
    public Allocated {
      regions = List.copyOf(regions);
    }
  }

  /// The ids of one new Region.
  ///
  /// @param peers the peer ids, in the order of the parent Region's peers
  record NewRegion(long id, List<Long> peers) {
    public NewRegion {
      peers = List.copyOf(peers);
    }
  }

  /// The request was rejected.
  record Refused(String reason) implements AskSplitResult {}
}
