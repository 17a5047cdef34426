package dev.cairn.pd.checker;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.Quorum;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.label.RegionLabels;
import dev.cairn.pd.meta.IdAllocator;
import dev.cairn.pd.operator.Operator;
import dev.cairn.pd.operator.SplitPolicy;
import dev.cairn.pd.operator.Step;
import dev.cairn.pd.rule.Fit;
import dev.cairn.pd.rule.Locations;
import dev.cairn.pd.rule.Rule;
import dev.cairn.pd.rule.RuleSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Makes every Region's replicas satisfy the placement rules. Delegates to [ReplicaChecker] where
/// the only rule is the default number of voters.
///
/// The first matching row applies:
///
/// | condition | operator |
/// |---|---|
/// | no leader, or in a joint state | none |
/// | a rule boundary lies inside the Region | rule-split-region |
/// | a rule lacks a peer, and another peer is on a leaving store | replace-rule-gone-peer |
/// | a rule lacks a peer | add-rule-peer |
/// | a learner that should be a voter | promote-learner once it has caught up |
/// | such a learner on a disconnected or slow store, and a better store is free | remove-stuck-learner |
/// | the leader's rule forbids leading, or a leader rule matches another peer | fix-leader-role |
/// | an orphan peer that is unhealthy or on a leaving store | remove-orphan-peer |
/// | a healthy orphan peer, and all other peers are healthy | remove-orphan-peer |
/// | a Region label boundary lies inside the Region | labeler-split-region |
/// | another store gives better isolation | move-to-better-location |
///
/// Every decision follows from the Region's state alone, so losing an operator is harmless.
public final class RuleChecker implements Placement {
  private final StoreBoard board;
  private final ReplicaChecker simple;
  private final Supplier<RuleSet> rules;
  private final RegionLabels labels;
  private final IdAllocator ids;
  private @Nullable Known known;

  /// Caches the last fit, because one Region is often queried several times in a row.
  private record Known(RegionInfo region, List<Rule> rules, Fit fit) {}

  /// Creates a checker that allocates the ids of new peers from `ids`.
  ///
  /// @param simple handles Regions whose only rule is the default number of voters
  /// @param labels Regions are also split at the boundaries of these labels
  public RuleChecker(
      StoreBoard board,
      ReplicaChecker simple,
      Supplier<RuleSet> rules,
      RegionLabels labels,
      IdAllocator ids) {
    this.board = board;
    this.simple = simple;
    this.rules = rules;
    this.labels = labels;
    this.ids = ids;
  }

  private static boolean isSimple(List<Rule> holding) {
    return holding.size() == 1
        && holding.getFirst().id().equals(Rule.DEFAULT)
        && holding.getFirst().role() == Rule.Role.VOTER
        && holding.getFirst().constraints().isEmpty()
        && holding.getFirst().location().labels().isEmpty();
  }

  private Fit fit(RegionInfo region, List<Rule> holding) {
    var last = known;
    if (last != null && last.region.equals(region) && last.rules.equals(holding)) {
      return last.fit;
    }
    var fit = Fit.of(region, holding, board::store);
    // Store states change over time, so the next check clears this cache.
    known = new Known(region, holding, fit);
    return fit;
  }

  @Override
  public @Nullable Operator check(RegionInfo region) {
    known = null;
    if (region.leader() == null || region.inJointState()) {
      return null;
    }
    var operator = mend(region);
    var cuts = labels.cuts(region.region().range());
    return operator == null && !cuts.isEmpty()
        ? split(region, "labeler-split-region", cuts)
        : operator;
  }

  private @Nullable Operator mend(RegionInfo region) {
    var range = region.region().range();
    var holding = rules.get().over(range);
    if (holding == null) {
      return split(region, "rule-split-region", rules.get().cuts(range));
    }
    if (isSimple(holding)) {
      return simple.check(region);
    }
    var fit = fit(region, holding);
    for (var one : fit.rules()) {
      var operator = one.isFull() ? null : add(region, fit, one);
      if (operator != null) {
        return operator;
      }
    }
    var operator = promote(region, fit);
    operator = operator != null ? operator : lead(region, fit);
    return operator != null ? operator : removeOrphan(region, fit);
  }

  private static Operator split(RegionInfo region, String description, List<Key> cuts) {
    var step = new Step.Split(region.region().range(), SplitPolicy.USE_KEYS, cuts);
    return Operator.of(region, Operator.Kind.SPLIT, description, List.of(step));
  }

  private @Nullable Operator add(RegionInfo region, Fit fit, Fit.OfRule one) {
    var store = target(region, one, null);
    if (store == null) {
      return null;
    }
    long id = ids.next();
    var steps = new ArrayList<Step>();
    steps.add(new Step.AddLearner(id, store.id()));
    if (one.rule().role().votes()) {
      steps.add(new Step.Promote(id, store.id()));
    }
    var gone =
        fit.orphans().stream()
            .filter(peer -> isLeaving(peer) && peer.isLearner() != one.rule().role().votes())
            .findFirst()
            .orElse(null);
    if (gone != null) {
      steps.add(new Step.RemovePeer(gone.id(), gone.store()));
    }
    var description = gone == null ? "add-rule-peer" : "replace-rule-gone-peer";
    return Operator.of(region, Operator.Kind.REPLICA, description, steps);
  }

  private @Nullable Operator promote(RegionInfo region, Fit fit) {
    for (var one : fit.rules()) {
      for (Peer peer : one.peers()) {
        if (!one.rule().role().votes() || !peer.isLearner()) {
          continue;
        }
        if (isWell(region, peer)) {
          return Operator.on(region, "promote-learner", new Step.Promote(peer.id(), peer.store()));
        }
        if (board.shouldReplaceLearner(peer.store(), target(region, one, peer))) {
          return Operator.on(
              region, "remove-stuck-learner", new Step.RemovePeer(peer.id(), peer.store()));
        }
      }
    }
    return null;
  }

  /// The leader's rule must allow leading, and a peer that matches a leader rule takes precedence.
  private @Nullable Operator lead(RegionInfo region, Fit fit) {
    var leader = region.leader();
    var present = leader == null ? null : fit.of(leader);
    if (present != null && present.rule().role() == Rule.Role.LEADER) {
      return null;
    }
    var named = heir(region, fit, Rule.Role.LEADER);
    boolean may = present != null && present.rule().role().mayLead();
    var next = named != null || may ? named : heir(region, fit, Rule.Role.VOTER);
    return next == null
        ? null
        : Operator.on(region, "fix-leader-role", new Step.TransferLeader(next.store()));
  }

  private @Nullable Peer heir(RegionInfo region, Fit fit, Rule.Role role) {
    return fit.rules().stream()
        .filter(one -> one.rule().role() == role)
        .flatMap(one -> one.peers().stream())
        .filter(peer -> !peer.isLearner() && !region.isLeader(peer) && isWell(region, peer))
        .filter(peer -> !board.isSlow(peer.store()))
        .findFirst()
        .orElse(null);
  }

  /// A healthy orphan peer is kept while any peer that a rule needs is unhealthy.
  private @Nullable Operator removeOrphan(RegionInfo region, Fit fit) {
    if (!fit.isFull() || fit.rules().stream().anyMatch(one -> one.misfits() > 0)) {
      return null;
    }
    boolean allWell =
        fit.rules().stream()
            .flatMap(one -> one.peers().stream())
            .allMatch(peer -> isWell(region, peer));
    return fit.orphans().stream()
        .filter(peer -> allWell || isLeaving(peer) || !isWell(region, peer))
        .min(Comparator.comparingInt((Peer peer) -> isWell(region, peer) ? 1 : 0))
        .map(peer ->
            Operator.on(region, "remove-orphan-peer", new Step.RemovePeer(peer.id(), peer.store())))
        .orElse(null);
  }

  @Override
  public @Nullable Operator improve(RegionInfo region) {
    var holding = rules.get().over(region.region().range());
    if (holding == null
        || region.leader() == null
        || holding.stream().allMatch(rule -> rule.location().labels().isEmpty())
        || !region.region().peers().stream().allMatch(peer -> isWell(region, peer))) {
      return null;
    }
    for (var one : fit(region, holding).rules()) {
      for (Peer peer : one.rule().location().labels().isEmpty() ? List.<Peer>of() : one.peers()) {
        var store = target(region, one, peer);
        if (store != null
            && !board.isSlow(store.id())
            && isolation(one, peer, store) > one.isolation()) {
          var steps = Step.move(peer, ids.next(), store.id());
          return Operator.of(region, Operator.Kind.REPLICA, "move-to-better-location", steps);
        }
      }
    }
    return null;
  }

  /// The store for a new peer of the rule, optionally replacing a peer: best isolation first, then
  /// fewest peers.
  private @Nullable Store target(RegionInfo region, Fit.OfRule one, @Nullable Peer gone) {
    return board.stores().stream()
        .filter(store -> store.takesReplicas() && store.withinLimit())
        .filter(store -> region.region().peerOn(store.id()) == null)
        .filter(store -> one.rule().matches(store.meta()))
        .filter(store -> isIsolated(one, gone, store))
        .min(
            Comparator.comparing((Store store) -> board.isSlow(store.id()))
                .thenComparingDouble(store -> -isolation(one, gone, store))
                .thenComparingInt(store -> board.peers(store.id()))
                .thenComparingLong(Store::id))
        .orElse(null);
  }

  private double isolation(Fit.OfRule one, @Nullable Peer gone, Store store) {
    return Locations.isolation(with(one, gone, store), one.rule().location().labels());
  }

  private boolean isIsolated(Fit.OfRule one, @Nullable Peer gone, Store store) {
    return Locations.isIsolated(with(one, gone, store), one.rule().location());
  }

  private List<StoreMeta> with(Fit.OfRule one, @Nullable Peer gone, Store added) {
    var places = new ArrayList<StoreMeta>();
    for (Peer peer : one.peers()) {
      var store = board.store(peer.store());
      if (store != null && !peer.equals(gone)) {
        places.add(store.meta());
      }
    }
    places.add(added.meta());
    return places;
  }

  @Override
  public boolean isComplete(RegionInfo region) {
    var holding = rules.get().over(region.region().range());
    if (holding == null
        || region.inJointState()
        || !labels.cuts(region.region().range()).isEmpty()) {
      return false;
    }
    return isSimple(holding) ? simple.isComplete(region) : fit(region, holding).isPerfect();
  }

  @Override
  public boolean mayMove(RegionInfo region, long from, long to) {
    var holding = rules.get().over(region.region().range());
    var target = board.store(to);
    if (holding == null || target == null || isSimple(holding)) {
      return holding != null && target != null && !Rule.isSetApart(target.meta());
    }
    var peer = region.region().peerOn(from);
    var one = peer == null ? null : fit(region, holding).of(peer);
    return one != null
        && one.rule().matches(target.meta())
        && isIsolated(one, peer, target)
        && isolation(one, peer, target) >= one.isolation();
  }

  @Override
  public boolean mayLead(RegionInfo region, long store) {
    var holding = rules.get().over(region.region().range());
    if (holding == null || isSimple(holding)) {
      return true;
    }
    var peer = region.region().peerOn(store);
    if (peer == null) {
      return false;
    }
    // Fit as if the peer already led, because a leader rule matches the current leader.
    var one = Fit.of(region.ledBy(peer), holding, board::store).of(peer);
    boolean isNamed = holding.stream().anyMatch(rule -> rule.role() == Rule.Role.LEADER);
    return one != null
        && (isNamed ? one.rule().role() == Rule.Role.LEADER : one.rule().role().mayLead());
  }

  @Override
  public boolean isOneRegion(KeyRange range) {
    return rules.get().cuts(range).isEmpty() && labels.cuts(range).isEmpty();
  }

  private boolean isWell(RegionInfo region, Peer peer) {
    return Quorum.isLive(region, peer, board::store);
  }

  private boolean isLeaving(Peer peer) {
    var store = board.store(peer.store());
    return store != null && store.isLeaving();
  }
}
