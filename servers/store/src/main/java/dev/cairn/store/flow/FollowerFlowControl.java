package dev.cairn.store.flow;

import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.store.health.RemoteStoreTracker;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Delays the writes to Regions that have no quorum without a follower whose compaction is behind.
/// A follower cannot reject what its leader has accepted, so its engine would stall, and the Region
/// with it.
///
/// A follower that the quorum does not need is left to lag. The delayed Regions share one rate,
/// which follows the largest debt among them.
///
/// Thread-safe, except that one thread at a time calls [#update].
public final class FollowerFlowControl {
  /// The error for a write that [#pacer] cannot delay for long enough.
  public static final RegionError TOO_FAST =
      new RegionError.ServerBusy(
          "writes arrive faster than the Region's followers flush and compact them",
          FlowControl.BACKOFF_MILLIS);

  /// A Region stays paced for this long after its debt, which lets the rate rise in small steps.
  private static final int RECOVERY_UPDATES = 60;

  private static final int UNAVAILABLE = Integer.MAX_VALUE;

  private final long store;
  private final RemoteStoreTracker remotes;
  private final Supplier<List<Region>> ledRegions;
  private final WritePacer pacer;
  private final WriteRateController rate = new WriteRateController();

  /// The paced Regions, each with the last update that found it in debt.
  private final Map<Long, Long> paced = new ConcurrentHashMap<>();

  private long updates;

  public FollowerFlowControl(
      long store, RemoteStoreTracker remotes, Supplier<List<Region>> ledRegions, WritePacer pacer) {
    this.store = store;
    this.remotes = remotes;
    this.ledRegions = ledRegions;
    this.pacer = pacer;
  }

  /// Whether the Region's writes must pass [#pacer].
  public boolean isPaced(long region) {
    return !paced.isEmpty() && paced.containsKey(region);
  }

  public WritePacer pacer() {
    return pacer;
  }

  /// Updates the paced Regions and their rate from the statuses of the other stores.
  public void update() {
    updates++;
    // The limit is a share of the Regions' own rate, which the pacer must measure first.
    boolean isMeasured = !paced.isEmpty();
    int worst = 0;
    if (remotes.anyHasDebt()) {
      for (var region : ledRegions.get()) {
        int debt = quorumDebt(region);
        if (debt > 0) {
          paced.put(region.id(), updates);
          worst = Math.max(worst, debt);
        }
      }
    }
    paced.values().removeIf(last -> updates - last > RECOVERY_UPDATES);
    double pressure = isMeasured ? (double) worst / FlowControl.PERCENT : 0;
    pacer.setRate(rate.update(pressure, pacer.takeAcceptedRate()));
  }

  /// The largest debt in the quorum that has the least. It is 0 without a live quorum, where delays
  /// would not help.
  private int quorumDebt(Region region) {
    int least = UNAVAILABLE;
    for (var peer : region.peers()) {
      int debt = debtOf(peer.store());
      if (debt < least && region.hasQuorumWithout(other -> debtOf(other) > debt)) {
        least = debt;
      }
    }
    return least == UNAVAILABLE ? 0 : least;
  }

  /// This store's own debt is left to [FlowControl].
  private int debtOf(long other) {
    if (other == store) {
      return 0;
    }
    var status = remotes.current(other);
    return status == null || status.diskHung() ? UNAVAILABLE : status.debtPercent();
  }
}
