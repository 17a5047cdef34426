package dev.cairn.store.ingest;

import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.multiraft.transport.StoreStatus;
import dev.cairn.store.corruption.DamagedRegions;
import dev.cairn.store.flow.FlowControl;
import dev.cairn.store.peer.PeerServices;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whether a Region's stores can take an ingest now. Unlike a write, it needs room on all
/// that are reachable, since a load would soon use up a follower's reserve. Thread-safe.
record IngestAdmission(PeerServices services, FlowControl flow, DamagedRegions damaged) {
  private static final int RUNNING_MAX = 8;
  private static final long BACKOFF_MILLIS = 500;

  /// Returns why the ingest cannot start beside `running` others, or null.
  @Nullable RegionError check(Region region, int running) {
    var diskFull = services.disk().checkWrite(region, DiskUsage.NORMAL);
    if (diskFull != null) {
      return diskFull;
    }
    if (damaged.isDamaged(region)) {
      return busy("a data file of this replica is corrupt");
    }
    for (var peer : region.peers()) {
      var status = reachableStatus(peer.store());
      if (status != null && status.diskUsage() != DiskUsage.NORMAL) {
        return new RegionError.DiskFull(
            List.of(peer.store()),
            "free disk space of store " + peer.store() + " is below the reserve");
      }
      if (status != null && status.debtPercent() > 0) {
        return busy("ingests wait for compaction on store " + peer.store());
      }
    }
    return running < RUNNING_MAX
        ? flow.checkIngest(running)
        : busy(running + " ingests are in progress");
  }

  private @Nullable StoreStatus reachableStatus(long store) {
    var status = services.health().remotes().current(store);
    return status == null || status.diskHung() ? null : status;
  }

  /// Whether another store has fallen silent or has a hung disk.
  boolean isDown(long store) {
    return services.health().remotes().last(store) != null && reachableStatus(store) == null;
  }

  static RegionError busy(String reason) {
    return new RegionError.ServerBusy(reason, BACKOFF_MILLIS);
  }
}
