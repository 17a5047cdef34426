package dev.cairn.pd.schedule.rule;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionQuorum;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// The assignment of a Region's peers to placement rules. Peers on leaving stores match no rule.
///
/// The best assignment is chosen by comparing rule by rule: more peers, then fewer in the wrong
/// role, then higher isolation. A tie goes to the assignment that uses more healthy peers.
///
/// @param orphans the peers assigned to no rule
public record RegionFit(List<RuleFit> rules, List<Peer> orphans) {
  public RegionFit {
    rules = List.copyOf(rules);
    orphans = List.copyOf(orphans);
  }

  /// One rule and the peers assigned to it.
  ///
  /// @param peers at most the rule's count
  /// @param wrongRoleCount the number of those peers whose role differs from the rule's
  /// @param isolation the peers' isolation score
  public record RuleFit(
      PlacementRule rule, List<Peer> peers, int wrongRoleCount, double isolation) {
    /// Whether the rule has all its peers.
    public boolean isFull() {
      return peers.size() == rule.count();
    }

    /// The assigned peers whose role in `region` differs from the rule's.
    public List<Peer> peersInOtherRole(RegionInfo region) {
      return peers.stream().filter(peer -> !isInRole(region, peer, rule.role())).toList();
    }
  }

  /// Whether every rule has all its peers in the right role and there are no orphans.
  public boolean isSatisfied() {
    return orphans.isEmpty() && isFull() && rules.stream().allMatch(fit -> fit.wrongRoleCount == 0);
  }

  /// Whether every rule has all its peers.
  public boolean isFull() {
    return rules.stream().allMatch(RuleFit::isFull);
  }

  /// The fit of the rule that the peer is assigned to, or null.
  public @Nullable RuleFit of(Peer peer) {
    return rules.stream().filter(fit -> fit.peers.contains(peer)).findFirst().orElse(null);
  }

  /// Computes the best fit for the Region.
  public static RegionFit of(
      RegionInfo region, List<PlacementRule> rules, LongFunction<@Nullable StoreInfo> stores) {
    var search = new FitSearch(region, rules, stores);
    search.fitRules(0, 0, List.of());
    var best = search.best;
    var orphanPeers = new ArrayList<>(region.region().peers());
    best.forEach(fit -> orphanPeers.removeAll(fit.peers));
    return new RegionFit(best, orphanPeers);
  }

  private static boolean isInRole(RegionInfo region, Peer peer, PlacementRule.Role role) {
    return switch (role) {
      case VOTER -> !peer.isLearner();
      case LEADER -> region.isLeader(peer);
      case FOLLOWER -> !peer.isLearner() && !region.isLeader(peer);
      case LEARNER -> peer.isLearner();
    };
  }

  private static final class FitSearch {
    private final RegionInfo region;
    private final List<PlacementRule> rules;
    private final LongFunction<@Nullable StoreInfo> stores;
    private final List<Peer> peers = new ArrayList<>();
    private List<RuleFit> best = List.of();
    private int bestHealthyCount = -1;

    FitSearch(
        RegionInfo region, List<PlacementRule> rules, LongFunction<@Nullable StoreInfo> stores) {
      this.region = region;
      this.rules = rules;
      this.stores = stores;
      for (Peer peer : region.region().peers()) {
        var store = stores.apply(peer.store());
        if (store != null && !store.isLeaving()) {
          peers.add(peer);
        }
      }
    }

    /// Tries every assignment for the rules from index `ruleIndex` on, using the peers not in the
    /// bit mask `taken`.
    void fitRules(int ruleIndex, int taken, List<RuleFit> partial) {
      if (ruleIndex == rules.size()) {
        offer(partial);
        return;
      }
      var rule = rules.get(ruleIndex);
      int eligible = 0;
      for (int i = 0; i < peers.size(); i++) {
        eligible |= (taken & 1 << i) == 0 && isEligible(peers.get(i), rule) ? 1 << i : 0;
      }
      int size = Math.min(rule.count(), Integer.bitCount(eligible));
      // Enumerate each subset of the eligible peers once.
      for (int subset = eligible; ; subset = (subset - 1) & eligible) {
        if (Integer.bitCount(subset) == size) {
          var extended = new ArrayList<>(partial);
          extended.add(fitRule(rule, subset));
          fitRules(ruleIndex + 1, taken | subset, extended);
        }
        if (subset == 0) {
          return;
        }
      }
    }

    /// A learner can be promoted, but a voter is never demoted to fit a learner rule; it is
    /// replaced.
    private boolean isEligible(Peer peer, PlacementRule rule) {
      var store = stores.apply(peer.store());
      return store != null
          && (rule.role().votes() || peer.isLearner())
          && rule.matches(store.meta());
    }

    private RuleFit fitRule(PlacementRule rule, int subset) {
      var chosen = new ArrayList<Peer>();
      var storeMetas = new ArrayList<StoreMeta>();
      int wrongRoleCount = 0;
      for (int i = 0; i < peers.size(); i++) {
        if ((subset & 1 << i) != 0) {
          var peer = peers.get(i);
          chosen.add(peer);
          var store = stores.apply(peer.store());
          if (store != null) {
            storeMetas.add(store.meta());
          }
          wrongRoleCount += isInRole(region, peer, rule.role()) ? 0 : 1;
        }
      }
      double isolation = LocationIsolation.score(storeMetas, rule.location().labels());
      return new RuleFit(rule, List.copyOf(chosen), wrongRoleCount, isolation);
    }

    private void offer(List<RuleFit> found) {
      int healthyCount =
          (int)
              found.stream()
                  .flatMap(fit -> fit.peers.stream())
                  .filter(peer -> RegionQuorum.isLive(region, peer, stores))
                  .count();
      int better = bestHealthyCount < 0 ? 1 : compare(found, best);
      if (better > 0 || (better == 0 && healthyCount > bestHealthyCount)) {
        best = found;
        bestHealthyCount = healthyCount;
      }
    }

    private static int compare(List<RuleFit> fit, List<RuleFit> other) {
      for (int i = 0; i < fit.size(); i++) {
        var leftFit = fit.get(i);
        var rightFit = other.get(i);
        int order = Integer.compare(leftFit.peers.size(), rightFit.peers.size());
        order =
            order != 0 ? order : Integer.compare(rightFit.wrongRoleCount, leftFit.wrongRoleCount);
        order = order != 0 ? order : Double.compare(leftFit.isolation, rightFit.isolation);
        if (order != 0) {
          return order;
        }
      }
      return 0;
    }
  }
}
