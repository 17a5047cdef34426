package dev.cairn.pd.schedule.checker;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionQuorum;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.schedule.label.RegionLabeler;
import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.schedule.operator.OperatorStep;
import dev.cairn.pd.schedule.operator.SplitPolicy;
import dev.cairn.pd.schedule.rule.LocationIsolation;
import dev.cairn.pd.schedule.rule.PlacementRule;
import dev.cairn.pd.schedule.rule.RegionFit;
import dev.cairn.pd.schedule.rule.RuleSet;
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
/// | such a learner on a disconnected or slow store, and a better store | remove-stuck-learner |
/// | the leader's rule forbids leading, or a leader rule matches another peer | fix-leader-role |
/// | an orphan peer that is unhealthy or on a leaving store | remove-orphan-peer |
/// | a healthy orphan peer, and all other peers are healthy | remove-orphan-peer |
/// | a Region label boundary lies inside the Region | labeler-split-region |
/// | another store gives better isolation | move-to-better-location |
///
/// Every decision follows from the Region's state alone, so losing an operator is harmless.
public final class RuleChecker implements PlacementChecker {
  private final StoreSetInformer informer;
  private final ReplicaChecker replicaChecker;
  private final Supplier<RuleSet> rules;
  private final RegionLabeler labels;
  private final IdAllocator ids;
  private @Nullable CachedFit cachedFit;

  /// Caches the last fit, because one Region is often queried several times in a row.
  private record CachedFit(RegionInfo region, List<PlacementRule> rules, RegionFit fit) {}

  /// Creates a checker that allocates the ids of new peers from `ids`.
  ///
  /// @param replicaChecker handles Regions whose only rule is the default number of voters
  /// @param labels Regions are also split at the boundaries of these labels
  public RuleChecker(
      StoreSetInformer informer,
      ReplicaChecker replicaChecker,
      Supplier<RuleSet> rules,
      RegionLabeler labels,
      IdAllocator ids) {
    this.informer = informer;
    this.replicaChecker = replicaChecker;
    this.rules = rules;
    this.labels = labels;
    this.ids = ids;
  }

  private static boolean isDefaultRuleOnly(List<PlacementRule> regionRules) {
    return regionRules.size() == 1
        && regionRules.getFirst().id().equals(PlacementRule.DEFAULT)
        && regionRules.getFirst().role() == PlacementRule.Role.VOTER
        && regionRules.getFirst().constraints().isEmpty()
        && regionRules.getFirst().location().labels().isEmpty();
  }

  private RegionFit fit(RegionInfo region, List<PlacementRule> regionRules) {
    var last = cachedFit;
    if (last != null && last.region.equals(region) && last.rules.equals(regionRules)) {
      return last.fit;
    }
    var fit = RegionFit.of(region, regionRules, informer::store);
    // Store states change over time, so check and isReplicated clear this cache.
    cachedFit = new CachedFit(region, regionRules, fit);
    return fit;
  }

  @Override
  public @Nullable Operator check(RegionInfo region) {
    cachedFit = null;
    if (region.leader() == null || region.inJointState()) {
      return null;
    }
    var operator = repair(region);
    var splitKeys = labels.splitKeys(region.region().range());
    return operator == null && !splitKeys.isEmpty()
        ? splitOperator(region, "labeler-split-region", splitKeys)
        : operator;
  }

  private @Nullable Operator repair(RegionInfo region) {
    var range = region.region().range();
    var regionRules = rules.get().rulesFor(range);
    if (regionRules == null) {
      return splitOperator(region, "rule-split-region", rules.get().splitKeys(range));
    }
    if (isDefaultRuleOnly(regionRules)) {
      return replicaChecker.check(region);
    }
    var fit = fit(region, regionRules);
    for (var ruleFit : fit.rules()) {
      var operator = ruleFit.isFull() ? null : addRulePeer(region, fit, ruleFit);
      if (operator != null) {
        return operator;
      }
    }
    var operator = promoteLearner(region, fit);
    operator = operator != null ? operator : fixLeaderRole(region, fit);
    return operator != null ? operator : removeOrphan(region, fit);
  }

  private static Operator splitOperator(
      RegionInfo region, String description, List<Key> splitKeys) {
    var step = new OperatorStep.Split(region.region().range(), SplitPolicy.USE_KEYS, splitKeys);
    return Operator.of(region, Operator.Kind.SPLIT, description, List.of(step));
  }

  private @Nullable Operator addRulePeer(
      RegionInfo region, RegionFit fit, RegionFit.RuleFit ruleFit) {
    var store = selectStoreToAdd(region, ruleFit, null);
    if (store == null) {
      return null;
    }
    long id = ids.next();
    var steps = new ArrayList<OperatorStep>();
    steps.add(new OperatorStep.AddLearner(id, store.id()));
    if (ruleFit.rule().role().votes()) {
      steps.add(new OperatorStep.PromoteLearner(id, store.id()));
    }
    var replaced =
        fit.orphans().stream()
            .filter(peer -> isLeaving(peer) && peer.isLearner() != ruleFit.rule().role().votes())
            .findFirst()
            .orElse(null);
    if (replaced != null) {
      steps.add(new OperatorStep.RemovePeer(replaced.id(), replaced.store()));
    }
    var description = replaced == null ? "add-rule-peer" : "replace-rule-gone-peer";
    return Operator.of(region, Operator.Kind.REPLICA, description, steps);
  }

  private @Nullable Operator promoteLearner(RegionInfo region, RegionFit fit) {
    for (var ruleFit : fit.rules()) {
      for (Peer peer : ruleFit.peers()) {
        if (!ruleFit.rule().role().votes() || !peer.isLearner()) {
          continue;
        }
        if (isHealthy(region, peer)) {
          return Operator.ofReplica(
              region, "promote-learner", new OperatorStep.PromoteLearner(peer.id(), peer.store()));
        }
        if (informer.shouldReplaceLearner(peer.store(), selectStoreToAdd(region, ruleFit, peer))) {
          return Operator.ofReplica(
              region, "remove-stuck-learner", new OperatorStep.RemovePeer(peer.id(), peer.store()));
        }
      }
    }
    return null;
  }

  /// The leader's rule must allow leading, and a peer that matches a leader rule takes precedence.
  private @Nullable Operator fixLeaderRole(RegionInfo region, RegionFit fit) {
    var leader = region.leader();
    var leaderFit = leader == null ? null : fit.of(leader);
    if (leaderFit != null && leaderFit.rule().role() == PlacementRule.Role.LEADER) {
      return null;
    }
    var leaderRulePeer = findLeaderCandidate(region, fit, PlacementRule.Role.LEADER);
    boolean leaderAllowed = leaderFit != null && leaderFit.rule().role().mayLead();
    var next =
        leaderRulePeer != null || leaderAllowed
            ? leaderRulePeer
            : findLeaderCandidate(region, fit, PlacementRule.Role.VOTER);
    return next == null
        ? null
        : Operator.ofReplica(
            region, "fix-leader-role", new OperatorStep.TransferLeader(next.store()));
  }

  private @Nullable Peer findLeaderCandidate(
      RegionInfo region, RegionFit fit, PlacementRule.Role role) {
    return fit.rules().stream()
        .filter(ruleFit -> ruleFit.rule().role() == role)
        .flatMap(ruleFit -> ruleFit.peers().stream())
        .filter(peer -> !peer.isLearner() && !region.isLeader(peer) && isHealthy(region, peer))
        .filter(peer -> !informer.isSlow(peer.store()))
        .findFirst()
        .orElse(null);
  }

  /// A healthy orphan peer is kept while any peer that a rule needs is unhealthy.
  private @Nullable Operator removeOrphan(RegionInfo region, RegionFit fit) {
    if (!fit.isFull() || fit.rules().stream().anyMatch(ruleFit -> ruleFit.wrongRoleCount() > 0)) {
      return null;
    }
    boolean allHealthy =
        fit.rules().stream()
            .flatMap(ruleFit -> ruleFit.peers().stream())
            .allMatch(peer -> isHealthy(region, peer));
    return fit.orphans().stream()
        .filter(peer -> allHealthy || isLeaving(peer) || !isHealthy(region, peer))
        .min(Comparator.comparingInt((Peer peer) -> isHealthy(region, peer) ? 1 : 0))
        .map(peer ->
            Operator.ofReplica(
                region, "remove-orphan-peer", new OperatorStep.RemovePeer(peer.id(), peer.store())))
        .orElse(null);
  }

  @Override
  public @Nullable Operator improveLocation(RegionInfo region) {
    var regionRules = rules.get().rulesFor(region.region().range());
    if (regionRules == null
        || region.leader() == null
        || regionRules.stream().allMatch(rule -> rule.location().labels().isEmpty())
        || !region.region().peers().stream().allMatch(peer -> isHealthy(region, peer))) {
      return null;
    }
    for (var ruleFit : fit(region, regionRules).rules()) {
      for (Peer peer :
          ruleFit.rule().location().labels().isEmpty() ? List.<Peer>of() : ruleFit.peers()) {
        var store = selectStoreToAdd(region, ruleFit, peer);
        if (store != null
            && !informer.isSlow(store.id())
            && isolation(ruleFit, peer, store) > ruleFit.isolation()) {
          var steps = OperatorStep.movePeer(region, peer, ids.next(), store.id());
          return Operator.of(region, Operator.Kind.REPLICA, "move-to-better-location", steps);
        }
      }
    }
    return null;
  }

  /// The store for a new peer of the rule, optionally replacing a peer: best isolation first, then
  /// fewest peers. Null while all best isolated stores are at their limits.
  private @Nullable StoreInfo selectStoreToAdd(
      RegionInfo region, RegionFit.RuleFit ruleFit, @Nullable Peer replaced) {
    return informer.stores().stream()
        .filter(StoreInfo::acceptsReplicas)
        .filter(store -> region.region().peerOn(store.id()) == null)
        .filter(store -> ruleFit.rule().matches(store.meta()))
        .filter(store -> isIsolated(ruleFit, replaced, store))
        .min(
            Comparator.comparing((StoreInfo store) -> informer.isSlow(store.id()))
                .thenComparingDouble(store -> -isolation(ruleFit, replaced, store))
                .thenComparing(store -> !store.withinLimit())
                .thenComparingInt(store -> informer.peerCount(store.id()))
                .thenComparingLong(StoreInfo::id))
        .filter(StoreInfo::withinLimit)
        .orElse(null);
  }

  private double isolation(RegionFit.RuleFit ruleFit, @Nullable Peer replaced, StoreInfo store) {
    return LocationIsolation.score(
        storesAfterMove(ruleFit, replaced, store), ruleFit.rule().location().labels());
  }

  private boolean isIsolated(RegionFit.RuleFit ruleFit, @Nullable Peer replaced, StoreInfo store) {
    return LocationIsolation.isIsolated(
        storesAfterMove(ruleFit, replaced, store), ruleFit.rule().location());
  }

  private List<StoreMeta> storesAfterMove(
      RegionFit.RuleFit ruleFit, @Nullable Peer replaced, StoreInfo added) {
    var stores = new ArrayList<StoreMeta>();
    for (Peer peer : ruleFit.peers()) {
      var store = informer.store(peer.store());
      if (store != null && !peer.equals(replaced)) {
        stores.add(store.meta());
      }
    }
    stores.add(added.meta());
    return stores;
  }

  @Override
  public boolean isReplicated(RegionInfo region) {
    cachedFit = null;
    var regionRules = rules.get().rulesFor(region.region().range());
    if (regionRules == null
        || region.inJointState()
        || !labels.splitKeys(region.region().range()).isEmpty()) {
      return false;
    }
    return isDefaultRuleOnly(regionRules)
        ? replicaChecker.isReplicated(region)
        : fit(region, regionRules).isSatisfied();
  }

  @Override
  public boolean mayMove(RegionInfo region, long from, long to) {
    var regionRules = rules.get().rulesFor(region.region().range());
    var target = informer.store(to);
    if (regionRules == null || target == null || isDefaultRuleOnly(regionRules)) {
      return regionRules != null
          && target != null
          && !PlacementRule.hasExclusiveLabel(target.meta());
    }
    var peer = region.region().peerOn(from);
    var ruleFit = peer == null ? null : fit(region, regionRules).of(peer);
    return ruleFit != null
        && ruleFit.rule().matches(target.meta())
        && isIsolated(ruleFit, peer, target)
        && isolation(ruleFit, peer, target) >= ruleFit.isolation();
  }

  @Override
  public boolean mayLead(RegionInfo region, long store) {
    var regionRules = rules.get().rulesFor(region.region().range());
    if (regionRules == null || isDefaultRuleOnly(regionRules)) {
      return true;
    }
    var peer = region.region().peerOn(store);
    if (peer == null) {
      return false;
    }
    // Fit as if the peer already led, because a leader rule matches the current leader.
    var ruleFit = RegionFit.of(region.withLeader(peer), regionRules, informer::store).of(peer);
    boolean hasLeaderRule =
        regionRules.stream().anyMatch(rule -> rule.role() == PlacementRule.Role.LEADER);
    return ruleFit != null
        && (hasLeaderRule
            ? ruleFit.rule().role() == PlacementRule.Role.LEADER
            : ruleFit.rule().role().mayLead());
  }

  @Override
  public boolean allowsSingleRegion(KeyRange range) {
    return rules.get().splitKeys(range).isEmpty() && labels.splitKeys(range).isEmpty();
  }

  private boolean isHealthy(RegionInfo region, Peer peer) {
    return RegionQuorum.isLive(region, peer, informer::store);
  }

  private boolean isLeaving(Peer peer) {
    var store = informer.store(peer.store());
    return store != null && store.isLeaving();
  }
}
