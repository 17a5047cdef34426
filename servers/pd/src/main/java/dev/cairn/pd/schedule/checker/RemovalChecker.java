package dev.cairn.pd.schedule.checker;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.schedule.rule.LabelConstraint;
import dev.cairn.pd.schedule.rule.LocationIsolation;
import dev.cairn.pd.schedule.rule.PlacementRule;
import dev.cairn.pd.schedule.rule.RegionFit;
import dev.cairn.pd.schedule.rule.RuleSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds out whether [RuleChecker] can move all replicas off a store, and if not, which rule cannot
/// be met and why. It ignores what passes by itself, such as store limits.
///
/// Used once, on one state of the cluster.
public final class RemovalChecker {
  private static final long MEBIBYTE = 1 << 20;

  private final long leaving;
  private final RuleSet rules;
  private final Map<Long, StoreInfo> stores = new TreeMap<>();
  private final Set<Placement> movable = new HashSet<>();
  private final Set<Long> targets = new TreeSet<>();

  /// All that the result for a Region depends on. Most Regions share it with others.
  private record Placement(List<PlacementRule> rules, Set<Long> voters, Set<Long> learners) {}

  /// Checks the removal of the store `leaving`, whether or not it is Offline yet.
  public RemovalChecker(long leaving, List<StoreInfo> all, RuleSet rules) {
    this.leaving = leaving;
    this.rules = rules;
    all.stream()
        .filter(store -> !store.isLeaving())
        .forEach(store -> stores.put(store.id(), store));
    stores.remove(leaving);
  }

  /// Why the store's `regions`, which take `bytes` of disk, cannot all move; null if they can.
  public @Nullable String obstacle(List<RegionInfo> regions, long bytes) {
    for (var region : regions) {
      var range = region.region().range();
      var starts = new ArrayList<>(rules.splitKeys(range));
      starts.addFirst(range.start());
      for (var start : starts) {
        var obstacle = obstacle(withoutStuckLearners(region), rules.rulesAt(start));
        if (obstacle != null) {
          return "for Region " + region.id() + ", " + obstacle;
        }
      }
    }
    return lackOfSpace(bytes);
  }

  /// A learner on a disconnected store must be replaced too.
  private RegionInfo withoutStuckLearners(RegionInfo info) {
    var region = info.region();
    var peers = region.peers().stream().filter(peer -> !isStuckLearner(info, peer)).toList();
    return new RegionInfo(
        new Region(region.id(), region.range(), region.epoch(), peers),
        info.leader(),
        info.term(),
        info.pendingPeers(),
        info.downPeers(),
        info.traffic());
  }

  private boolean isStuckLearner(RegionInfo region, Peer peer) {
    var store = stores.get(peer.store());
    return peer.isLearner() && region.isPending(peer) && store != null && !isUp(store);
  }

  private @Nullable String obstacle(RegionInfo region, List<PlacementRule> regionRules) {
    var peer = region.region().peerOn(leaving);
    var placement =
        new Placement(regionRules, storeIds(region.voters()), storeIds(region.learners()));
    if (peer == null
        || (peer.isLearner() && regionRules.stream().allMatch(rule -> rule.role().votes()))
        || !movable.add(placement)) {
      return null;
    }
    var taken = storeIds(region.region().peers());
    String obstacle = null;
    // Each new peer replaces one of its kind on a leaving store, even if another rule is not met.
    long unreplaced =
        (peer.isLearner() ? placement.learners : placement.voters)
            .stream().filter(id -> !stores.containsKey(id)).count();
    for (var fit : RegionFit.of(region, regionRules, stores::get).rules()) {
      boolean isSameKind = fit.rule().role().votes() != peer.isLearner();
      var placed = new ArrayList<>(fit.peers().stream().map(each -> meta(each.store())).toList());
      while (placed.size() < fit.rule().count()) {
        var search = new Search(fit.rule(), placed, taken);
        if (search.obstacle != null) {
          obstacle = obstacle == null || isSameKind ? search.obstacle : obstacle;
          break;
        }
        search.candidates.forEach(store -> targets.add(store.id()));
        var chosen = leastNeededElsewhere(search.candidates, regionRules);
        placed.add(chosen.meta());
        taken.add(chosen.id());
        unreplaced -= isSameKind ? 1 : 0;
      }
    }
    return unreplaced > 0 ? obstacle : null;
  }

  private static StoreInfo leastNeededElsewhere(
      List<StoreInfo> candidates, List<PlacementRule> regionRules) {
    return candidates.stream()
        .min(
            Comparator.comparingLong(
                store -> regionRules.stream().filter(rule -> rule.matches(store.meta())).count()))
        .orElseThrow();
  }

  private StoreMeta meta(long store) {
    return Objects.requireNonNull(stores.get(store)).meta();
  }

  private static Set<Long> storeIds(List<Peer> peers) {
    return peers.stream().map(Peer::store).collect(Collectors.toCollection(HashSet::new));
  }

  private static boolean isUp(StoreInfo store) {
    return store.condition() == StoreInfo.Condition.UP;
  }

  private @Nullable String lackOfSpace(long bytes) {
    var disks = stores.values().stream().filter(store -> targets.contains(store.id())).toList();
    if (disks.isEmpty() || disks.stream().anyMatch(store -> store.stats().capacity() == 0)) {
      return null;
    }
    long room = disks.stream().mapToLong(store -> store.stats().spaceForReplicas()).sum();
    return room >= bytes
        ? null
        : "its replicas take about %d MiB, but the stores that can take them %s have space for %d MiB; free space there, or add a store"
            .formatted(bytes / MEBIBYTE, targets, room / MEBIBYTE);
  }

  /// The stores that can take one more peer of a rule, or the condition that excluded the last
  /// ones.
  private final class Search {
    private final PlacementRule rule;
    private List<StoreInfo> candidates = List.copyOf(stores.values());
    private @Nullable String obstacle;

    Search(PlacementRule rule, List<StoreMeta> placed, Set<Long> taken) {
      this.rule = rule;
      keep(store -> !taken.contains(store.id()), "no other store is left; add a store");
      keep(
          store -> rule.matches(store.meta()),
          "no other store matches its label constraints "
              + rule.constraints().stream().map(RemovalChecker::describe).toList()
              + "; add a store that does, or change the rule");
      var level = rule.location().isolation();
      keep(
          store -> isIsolated(placed, store),
          "no other store meets its isolation level '%s'; add a store whose %s differs from those of the other replicas"
              .formatted(level, level));
      keepOrName(RemovalChecker::isUp, "are disconnected; start them, or add a store");
      keepOrName(
          store -> !store.stats().isLowOnSpace(),
          "are low on disk space; free space there, or add a store");
      keepOrName(
          store -> store.formatMatches() || !store.heartbeatSeen(),
          "are not known to have the cluster's storage.api-version and storage.enable-ttl");
    }

    private boolean isIsolated(List<StoreMeta> placed, StoreInfo added) {
      var all = new ArrayList<>(placed);
      all.add(added.meta());
      return LocationIsolation.isIsolated(all, rule.location());
    }

    private void keepOrName(Predicate<StoreInfo> condition, String otherwise) {
      var ids = candidates.stream().map(StoreInfo::id).toList();
      keep(condition, "the only other stores that fit it " + ids + " " + otherwise);
    }

    private void keep(Predicate<StoreInfo> condition, String otherwise) {
      candidates = candidates.stream().filter(condition).toList();
      if (candidates.isEmpty() && obstacle == null) {
        obstacle =
            "placement rule %s needs %d %s, but %s"
                .formatted(
                    rule.id(), rule.count(), rule.count() == 1 ? "replica" : "replicas", otherwise);
      }
    }
  }

  private static String describe(LabelConstraint constraint) {
    return (constraint.key()
            + " "
            + constraint.op().text()
            + " "
            + String.join("|", constraint.values()))
        .strip();
  }
}
