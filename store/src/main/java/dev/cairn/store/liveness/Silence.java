package dev.cairn.store.liveness;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.store.peer.Serving;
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
final class Silence {
  private static final Logger log = LoggerFactory.getLogger(Silence.class);
  private static final int NAMED_MAX = 10;

  private final long store;
  private final Map<Long, Instant> since = new ConcurrentHashMap<>();
  private final Map<Long, String> addresses = new ConcurrentHashMap<>();
  private int without;

  /// @param store this store's id
  Silence(long store) {
    this.store = store;
  }

  /// Records that `other` has sent nothing since `when`.
  void begins(long other, Instant when) {
    since.put(other, when.truncatedTo(ChronoUnit.SECONDS));
  }

  /// Records the last known address of `other`.
  void found(long other, String address) {
    addresses.put(other, address);
  }

  void ends(long other) {
    since.remove(other);
  }

  /// Returns a NoQuorum error if the Region has no responsive quorum, otherwise null.
  @Nullable RegionError explain(Region region) {
    if (since.isEmpty() || hasQuorum(region)) {
      return null;
    }
    var replicas = region.peers().stream().map(this::describe).collect(Collectors.joining(", "));
    return new RegionError.NoQuorum(
        region.id(),
        "a majority of its voters is unresponsive, so it is unavailable until they return; replicas: "
            + replicas);
  }

  private boolean hasQuorum(Region region) {
    return region.peers().isEmpty() || region.hasQuorumWithout(since::containsKey);
  }

  private String describe(Peer peer) {
    var name = "store " + peer.store() + (peer.isLearner() ? " (learner)" : "");
    if (peer.store() == store) {
      return name + " (this one)";
    }
    var address = addresses.get(peer.store());
    var silent = since.get(peer.store());
    return name
        + (address == null ? "" : " at " + address)
        + (silent == null ? "" : " (silent since " + silent + ")");
  }

  /// Logs when more Regions have lost their quorum, and when all have regained it.
  synchronized void tell(Collection<Serving> servings) {
    var lost =
        servings.stream()
            .map(Serving::region)
            .filter(region -> !hasQuorum(region))
            .map(Region::id)
            .sorted()
            .toList();
    if (lost.size() > without) {
      log.atWarn()
          .addKeyValue("regions", lost.size())
          .addKeyValue("first", lost.subList(0, Math.min(NAMED_MAX, lost.size())))
          .addKeyValue("silent_stores", since.keySet())
          .log(
              "regions have lost their quorum and are unavailable until these stores return; if"
                  + " the stores are permanently lost, see 'cairn ctl unsafe-recovery --help'");
    } else if (lost.isEmpty() && without > 0) {
      log.atInfo().log("all regions on this store have a quorum again");
    }
    without = lost.size();
  }
}
