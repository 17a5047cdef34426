package dev.cairn.store.liveness;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.store.peer.ReadDelegate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks which stores are unresponsive, and so which local Regions have lost their quorum. Clients
/// get an error that names the missing replicas, and the loss is logged once.
///
/// Thread-safe.
final class QuorumLossTracker {
  private static final Logger log = LoggerFactory.getLogger(QuorumLossTracker.class);
  private static final int LOGGED_REGIONS_MAX = 10;

  private final long store;
  private final Map<Long, Instant> downSince = new ConcurrentHashMap<>();
  private final Map<Long, String> addresses = new ConcurrentHashMap<>();
  private int regionsWithoutQuorum;

  /// @param store this store's id
  QuorumLossTracker(long store) {
    this.store = store;
  }

  /// Records that `other` has sent nothing since `when`.
  void onStoreDown(long other, Instant when) {
    downSince.put(other, when.truncatedTo(ChronoUnit.SECONDS));
  }

  /// Records the last known address of `other`.
  void setAddress(long other, String address) {
    addresses.put(other, address);
  }

  void onStoreUp(long other) {
    downSince.remove(other);
  }

  /// Returns a NoQuorum error if the Region has no responsive quorum, otherwise null.
  @Nullable RegionError checkQuorum(Region region) {
    if (downSince.isEmpty() || hasQuorum(region)) {
      return null;
    }
    var replicas = region.peers().stream().map(this::describe).collect(Collectors.joining(", "));
    return new RegionError.NoQuorum(
        region.id(),
        "a majority of its voters is unresponsive, so it is unavailable until they return; replicas: "
            + replicas);
  }

  private boolean hasQuorum(Region region) {
    return region.peers().isEmpty() || region.hasQuorumWithout(downSince::containsKey);
  }

  private String describe(Peer peer) {
    var name = "store " + peer.store() + (peer.isLearner() ? " (learner)" : "");
    if (peer.store() == store) {
      return name + " (this one)";
    }
    var address = addresses.get(peer.store());
    var silentSince = downSince.get(peer.store());
    return name
        + (address == null ? "" : " at " + address)
        + (silentSince == null ? "" : " (silent since " + silentSince + ")");
  }

  /// Logs when more Regions have lost their quorum, and when all have regained it.
  synchronized void logChanges(Collection<ReadDelegate> delegates) {
    var lost =
        delegates.stream()
            .map(ReadDelegate::region)
            .filter(region -> !hasQuorum(region))
            .map(Region::id)
            .sorted()
            .toList();
    if (lost.size() > regionsWithoutQuorum) {
      log.atWarn()
          .addKeyValue("regions", lost.size())
          .addKeyValue("examples", lost.subList(0, Math.min(LOGGED_REGIONS_MAX, lost.size())))
          .addKeyValue("unresponsive_stores", downSince.keySet())
          .log(
              "regions have lost their quorum and are unavailable until these stores return; if"
                  + " the stores are permanently lost, see 'cairn ctl unsafe-recovery --help'");
    } else if (lost.isEmpty() && regionsWithoutQuorum > 0) {
      log.atInfo().log("all regions on this store have a quorum again");
    }
    regionsWithoutQuorum = lost.size();
  }
}
