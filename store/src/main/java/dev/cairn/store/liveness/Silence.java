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

/// Which other stores are silent, and so which Regions here can elect nobody. Clients of these hear
/// who is missing, the log hears it once.
///
/// Thread-safe.
final class Silence {
  private static final Logger log = LoggerFactory.getLogger(Silence.class);
  private static final int NAMED_MAX = 10;

  private final long store;
  private final Map<Long, Instant> since = new ConcurrentHashMap<>();
  private final Map<Long, String> addresses = new ConcurrentHashMap<>();
  private int without;

  /// Of the stores that `store` does not hear.
  Silence(long store) {
    this.store = store;
  }

  /// That store has said nothing since.
  void begins(long other, Instant when) {
    since.put(other, when.truncatedTo(ChronoUnit.SECONDS));
  }

  /// Where that store is, or was.
  void found(long other, String address) {
    addresses.put(other, address);
  }

  /// That store is heard again.
  void ends(long other) {
    since.remove(other);
  }

  /// Why nobody leads the Region, if most of its voters are silent; otherwise null.
  @Nullable RegionError explain(Region region) {
    if (since.isEmpty() || hasQuorum(region)) {
      return null;
    }
    var replicas = region.peers().stream().map(this::describe).collect(Collectors.joining(", "));
    return new RegionError.NoQuorum(
        region.id(),
        "most of its voters do not answer, so it serves nothing until they do; replicas: "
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

  /// Says how many Regions have lost their quorum, if that has changed.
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
              "Regions have lost their quorum: they serve nothing until these stores are back; if"
                  + " they are lost for good, see 'cairn ctl unsafe-recovery --help'");
    } else if (lost.isEmpty() && without > 0) {
      log.atInfo().log("all Regions here have a quorum again");
    }
    without = lost.size();
  }
}
