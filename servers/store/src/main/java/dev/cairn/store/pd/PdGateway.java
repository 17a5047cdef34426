package dev.cairn.store.pd;

import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.replicated.Region;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The store's interface to PD. Thread-safe. Heartbeats, reports and methods with a callback never
/// block and may be lost. The other calls block, and throw [dev.cairn.base.error.CairnException]
/// (PD_UNREACHABLE) if PD does not respond.
public interface PdGateway {
  /// Sends a store heartbeat. A recovery plan in the response goes to
  /// [CommandListener#onRecoveryPlan].
  void storeHeartbeat(StoreReport report);

  /// Sends a store heartbeat with the state of every local peer, in response to a
  /// [LocalRecoveryPlan].
  void storeHeartbeat(StoreReport report, List<PeerReport> peers);

  /// Sends a Region heartbeat; leader only. Commands come back through [CommandListener].
  void regionHeartbeat(RegionReport report);

  /// Reports a Region's buckets; leader only.
  void reportBuckets(RegionBuckets buckets);

  /// Sets the listener for PD's commands. Call once, before the first heartbeat.
  void setCommandListener(CommandListener listener);

  /// Fetches a Region from PD; empty if PD does not know the id. The callback runs on a gateway
  /// thread, or never if PD does not respond.
  void getRegionAsync(long id, Consumer<Optional<Region>> callback);

  /// Requests ids for `count` new Regions split from `region`. The callback runs on a gateway
  /// thread, with an empty list if PD allocated none. It may never run if PD does not respond.
  void askSplit(Region region, int count, Consumer<List<SplitRegionIds>> callback);

  /// Reports the Regions that result from a split, in key order; leader only.
  void reportSplit(List<Region> regions);

  /// Fetches a Region from PD, blocking.
  Optional<Region> region(long id);

  /// The cluster's id.
  long clusterId();

  /// Allocates an id that is unique in the cluster.
  long allocateId();

  /// Whether the cluster has its first Region.
  boolean isBootstrapped();

  /// Bootstraps the cluster with this Region, whose only peer is on this store. Returns false if
  /// another store bootstrapped first.
  boolean bootstrap(long store, Region first);

  /// The format level that this store may use, as far as PD has said. Does not block.
  FormatLevel formatLevel();

  /// The size of the largest log entry that all other stores can receive, as far as PD has said.
  default long entryBytesMax() {
    return Long.MAX_VALUE;
  }

  /// Receives PD's commands on a gateway thread. Must not block.
  interface CommandListener {
    /// Handles a command for a Region's leader. It is valid only for the epoch and leader that it
    /// was issued for.
    void onCommand(RegionScheduleCommand command);

    /// Handles an unsafe recovery plan. PD expects this store's peer reports within about a second.
    void onRecoveryPlan(LocalRecoveryPlan plan);

    /// Called when PD reports that this store was removed.
    void onStoreRemoved();

    /// Called when PD may have lost its Region state: every leader must send a heartbeat now.
    void onHeartbeatsRequested();
  }
}
