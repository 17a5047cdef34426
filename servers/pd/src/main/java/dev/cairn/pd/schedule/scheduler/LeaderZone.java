package dev.cairn.pd.schedule.scheduler;

import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.schedule.operator.Operator;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps Region leaders in the preferred zone, among the replicas that the placement rules allow.
///
/// Unlike a rule with the role `leader`, it never keeps a leader on a store that must give it up,
/// and never delays a repair or reduces a Region's isolation. Not thread-safe.
public final class LeaderZone {
  private static final String LABEL = "zone";

  private final SchedulerClusterView view;
  private final Supplier<String> zone;
  private final RoundRobinRegionPicker picker = new RoundRobinRegionPicker();

  /// `zone` supplies an empty text for no preference.
  public LeaderZone(SchedulerClusterView view, Supplier<String> zone) {
    this.view = view;
    this.zone = zone;
  }

  /// Throws [IllegalArgumentException] unless the zone is empty or has a store.
  public static void requireStoreIn(String zone, List<StoreInfo> stores) {
    var zones =
        stores.stream()
            .map(LeaderZone::zoneOf)
            .filter(name -> !name.isEmpty())
            .distinct()
            .sorted()
            .toList();
    if (!zone.isEmpty() && !zones.contains(zone)) {
      throw new IllegalArgumentException(
          "leader-zone '%s' is not one of the stores' zones %s".formatted(zone, zones));
    }
  }

  private static String zoneOf(StoreInfo store) {
    return store.meta().label(LABEL);
  }

  /// Without a preference, it contains every store.
  private boolean contains(long id) {
    if (zone.get().isEmpty()) {
      return true;
    }
    var store = view.store(id);
    return store != null && zoneOf(store).equalsIgnoreCase(zone.get());
  }

  /// Whether the store is meant to lead all its Regions.
  public boolean prefers(long store) {
    return !zone.get().isEmpty() && contains(store);
  }

  /// A store outside the zone may lead if none inside can, or if an administrator has granted it
  /// the leaders.
  public boolean mayLead(RegionInfo region, StoreInfo store) {
    return contains(store.id())
        || !view.allowsLeaderTransferOut(store)
        || (!keepsLeader(region) && successor(region) == null);
  }

  /// The zone keeps its last voter of each Region.
  public boolean mayMove(RegionInfo region, long from, long to) {
    return contains(to)
        || !contains(from)
        || region.voters().stream()
            .anyMatch(peer -> peer.store() != from && contains(peer.store()));
  }

  /// A store that is merely overloaded keeps its leaders, which would otherwise go back and forth.
  private boolean keepsLeader(RegionInfo region) {
    var leader = region.leader();
    var store = leader == null ? null : view.store(leader.store());
    return store != null
        && contains(store.id())
        && store.condition() == StoreInfo.Condition.UP
        && !store.stats().stopping()
        && view.mayLead(region, store.id());
  }

  private @Nullable StoreInfo successor(RegionInfo region) {
    return region.voters().stream()
        .filter(peer -> contains(peer.store()) && OperatorFactory.canLead(view, region, peer))
        .flatMap(peer -> Stream.ofNullable(view.store(peer.store())))
        .filter(store -> !view.mustWaitForLeaders(store))
        .min(Comparator.comparingInt(store -> view.leaderCount(store.id())))
        .orElse(null);
  }

  /// Passes `start` one operator for each store that leads outside the zone, as far as there is
  /// one. Returns the number started.
  public int schedule(Predicate<Operator> start) {
    int started = 0;
    for (var store : view.stores()) {
      if (!contains(store.id()) && view.allowsLeaderTransferOut(store)) {
        var region =
            picker.next(
                store.id(),
                view.leaderRegionIds(store.id()),
                view,
                candidate -> plan(candidate).filter(start).isPresent());
        started += region == null ? 0 : 1;
      }
    }
    return started;
  }

  private Optional<Operator> plan(RegionInfo region) {
    if (view.hasOperator(region.id()) || !view.maySchedule(region)) {
      return Optional.empty();
    }
    if (region.voters().stream().noneMatch(peer -> contains(peer.store()))) {
      return view.hasCapacity(Operator.Kind.REGION) && view.isSchedulable(region)
          ? moveVoter(region)
          : Optional.empty();
    }
    return Optional.ofNullable(view.hasCapacity(Operator.Kind.LEADER) ? successor(region) : null)
        .map(store ->
            OperatorFactory.transferLeader(
                region, store.id(), Operator.Kind.LEADER, "transfer-to-leader-zone"));
  }

  private Optional<Operator> moveVoter(RegionInfo region) {
    var targets =
        view.stores().stream()
            .filter(store -> contains(store.id()) && view.acceptsReplicas(store))
            .filter(store -> region.region().peerOn(store.id()) == null)
            .sorted(Comparator.comparingInt(store -> view.peerCount(store.id())))
            .toList();
    var voters =
        region.voters().stream()
            .sorted(Comparator.comparingInt(peer -> -view.peerCount(peer.store())))
            .toList();
    for (var target : targets) {
      for (var voter : voters) {
        if (view.mayMove(region, voter.store(), target.id())) {
          return Optional.of(
              OperatorFactory.movePeer(
                  view, region, voter, target.id(), Operator.Kind.REGION, "move-to-leader-zone"));
        }
      }
    }
    return Optional.empty();
  }
}
