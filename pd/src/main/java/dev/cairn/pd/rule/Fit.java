package dev.cairn.pd.rule;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.Quorum;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.Store;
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
public record Fit(List<OfRule> rules, List<Peer> orphans) {
  public Fit {
    rules = List.copyOf(rules);
    orphans = List.copyOf(orphans);
  }

  /// One rule and the peers assigned to it.
  ///
  /// @param peers at most the rule's count
  /// @param misfits the number of those peers whose role differs from the rule's
  /// @param isolation the peers' isolation score
  public record OfRule(Rule rule, List<Peer> peers, int misfits, double isolation) {
    /// Whether the rule has all its peers.
    public boolean isFull() {
      return peers.size() == rule.count();
    }
  }

  /// Whether every rule has all its peers in the right role and there are no orphans.
  public boolean isPerfect() {
    return orphans.isEmpty() && isFull() && rules.stream().allMatch(one -> one.misfits == 0);
  }

  /// Whether every rule has all its peers.
  public boolean isFull() {
    return rules.stream().allMatch(OfRule::isFull);
  }

  /// The fit of the rule that the peer is assigned to, or null.
  public @Nullable OfRule of(Peer peer) {
    return rules.stream().filter(one -> one.peers.contains(peer)).findFirst().orElse(null);
  }

  /// Computes the best fit for the Region.
  public static Fit of(RegionInfo region, List<Rule> rules, LongFunction<@Nullable Store> stores) {
    var search = new Search(region, rules, stores);
    search.go(0, 0, List.of());
    var best = search.best;
    var left = new ArrayList<>(region.region().peers());
    best.forEach(one -> left.removeAll(one.peers));
    return new Fit(best, left);
  }

  private static final class Search {
    private final RegionInfo region;
    private final List<Rule> rules;
    private final LongFunction<@Nullable Store> stores;
    private final List<Peer> peers = new ArrayList<>();
    private List<OfRule> best = List.of();
    private int bestWell = -1;

    Search(RegionInfo region, List<Rule> rules, LongFunction<@Nullable Store> stores) {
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

    /// Tries every assignment for the rules from index `at` on, using the peers not in the bit mask
    /// `taken`.
    void go(int at, int taken, List<OfRule> so) {
      if (at == rules.size()) {
        offer(so);
        return;
      }
      var rule = rules.get(at);
      int able = 0;
      for (int i = 0; i < peers.size(); i++) {
        able |= (taken & 1 << i) == 0 && canBe(peers.get(i), rule) ? 1 << i : 0;
      }
      int size = Math.min(rule.count(), Integer.bitCount(able));
      // Enumerate each subset of the eligible peers once.
      for (int some = able; ; some = (some - 1) & able) {
        if (Integer.bitCount(some) == size) {
          var longer = new ArrayList<>(so);
          longer.add(ofRule(rule, some));
          go(at + 1, taken | some, longer);
        }
        if (some == 0) {
          return;
        }
      }
    }

    /// A learner can be promoted, but a voter is never demoted to fit a learner rule; it is
    /// replaced.
    private boolean canBe(Peer peer, Rule rule) {
      var store = stores.apply(peer.store());
      return store != null
          && (rule.role().votes() || peer.isLearner())
          && rule.matches(store.meta());
    }

    private OfRule ofRule(Rule rule, int some) {
      var chosen = new ArrayList<Peer>();
      var places = new ArrayList<StoreMeta>();
      int misfits = 0;
      for (int i = 0; i < peers.size(); i++) {
        if ((some & 1 << i) != 0) {
          var peer = peers.get(i);
          chosen.add(peer);
          var store = stores.apply(peer.store());
          if (store != null) {
            places.add(store.meta());
          }
          misfits += isInRole(peer, rule.role()) ? 0 : 1;
        }
      }
      double isolation = Locations.isolation(places, rule.location().labels());
      return new OfRule(rule, List.copyOf(chosen), misfits, isolation);
    }

    private boolean isInRole(Peer peer, Rule.Role role) {
      return switch (role) {
        case VOTER -> !peer.isLearner();
        case LEADER -> region.isLeader(peer);
        case FOLLOWER -> !peer.isLearner() && !region.isLeader(peer);
        case LEARNER -> peer.isLearner();
      };
    }

    private void offer(List<OfRule> found) {
      int well =
          (int)
              found.stream()
                  .flatMap(one -> one.peers.stream())
                  .filter(peer -> Quorum.isLive(region, peer, stores))
                  .count();
      int better = bestWell < 0 ? 1 : compare(found, best);
      if (better > 0 || (better == 0 && well > bestWell)) {
        best = found;
        bestWell = well;
      }
    }

    private static int compare(List<OfRule> one, List<OfRule> other) {
      for (int i = 0; i < one.size(); i++) {
        var here = one.get(i);
        var there = other.get(i);
        int order = Integer.compare(here.peers.size(), there.peers.size());
        order = order != 0 ? order : Integer.compare(there.misfits, here.misfits);
        order = order != 0 ? order : Double.compare(here.isolation, there.isolation);
        if (order != 0) {
          return order;
        }
      }
      return 0;
    }
  }
}
