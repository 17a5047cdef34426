package dev.cairn.pd.schedule.scheduler;

import java.util.List;

/// The configuration of `grant-hot-region-scheduler`.
///
/// @param storeLeaderId Id of the store that leads the hot Regions, which must be in `store-id`. 0
///   if not set.
/// @param storeId Ids of the stores that hold the replicas of the hot Regions.
public record GrantHotRegionConfig(long storeLeaderId, List<String> storeId)
    implements SchedulerConfig {
  static final GrantHotRegionConfig NONE =
      new GrantHotRegionConfig(/* storeLeaderId= */ 0, /* storeId= */ List.of());

  public GrantHotRegionConfig {
    storeId = List.copyOf(storeId);
    if (storeLeaderId != 0 && !StoreListConfig.ids(storeId).contains(storeLeaderId)) {
      throw new IllegalArgumentException(
          "store-leader-id %d is not one of store-id %s".formatted(storeLeaderId, storeId));
    }
  }

  List<Long> stores() {
    return StoreListConfig.ids(storeId);
  }
}
