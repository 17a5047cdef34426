package dev.cairn.pd.scheduler;

import java.util.List;

/// The configuration of `grant-hot-region-scheduler`.
///
/// @param storeLeaderId the store that leads the hot Regions, or 0 if not set
/// @param storeId the stores that hold their replicas
public record HotHome(long storeLeaderId, List<String> storeId) implements Pace {
  static final HotHome NONE = new HotHome(0, List.of());

  public HotHome {
    storeId = List.copyOf(storeId);
    if (storeLeaderId != 0 && !ChosenStores.ids(storeId).contains(storeLeaderId)) {
      throw new IllegalArgumentException(
          "store-leader-id %d is not one of store-id %s".formatted(storeLeaderId, storeId));
    }
  }

  List<Long> stores() {
    return ChosenStores.ids(storeId);
  }
}
