package dev.cairn.pd.tolerance;

import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.cluster.StoresInfo;
import dev.cairn.pd.config.HealthConfig;
import dev.cairn.pd.health.StoreHealthStatus;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.driver.SchedulingCoordinator;
import dev.cairn.pd.schedule.rule.RuleSet;
import dev.cairn.pd.tolerance.Server.State;
import dev.cairn.pd.tolerance.VoterSet.Voter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Computes the [FaultTolerance] on demand, for one term of a PD leader, and shares it among the
/// requests of the next second. It holds the driver's lock only to copy the stores or a chunk of
/// Regions. Thread-safe.
public final class FaultToleranceMonitor {
  private static final Duration AGE_MAX = Duration.ofSeconds(1);

  /// How long after its election the leader may not have heard from a member that is up.
  private static final Duration MEMBERS_DUE_AFTER = Duration.ofSeconds(5);

  private final Clock clock;
  private final PlacementDriver driver;
  private final long silenceMillisMax;
  private final Membership membership;
  private final Predicate<Member> isAlive;
  private final long startedNanos;
  private @Nullable FaultTolerance cached;
  private long cachedNanos;

  private record Store(Server server, Set<Long> damagedRegions) {}

  /// `isAlive` tells whether a member has responded to the leader recently.
  public FaultToleranceMonitor(
      Clock clock,
      PlacementDriver driver,
      HealthConfig health,
      Membership membership,
      Predicate<Member> isAlive) {
    this.clock = clock;
    this.driver = driver;
    this.silenceMillisMax = StoresInfo.silenceMax(health).toMillis();
    this.membership = membership;
    this.isAlive = isAlive;
    this.startedNanos = clock.monotonicNanos();
  }

  /// The current answer. It may visit every Region, so do not call it on an event loop.
  public synchronized FaultTolerance get() {
    if (cached == null || clock.monotonicNanos() - cachedNanos >= AGE_MAX.toNanos()) {
      cached = compute();
      cachedNanos = clock.monotonicNanos();
    }
    return cached;
  }

  private FaultTolerance compute() {
    // The Regions come first, so that the stores include all that they name.
    var regions = driver.allRegions();
    var infos = driver.stores();
    var present = infos.stream().filter(store -> !isRemoved(store)).toList();
    var labels = new LinkedHashMap<Member, Map<String, String>>();
    membership.voters().forEach(member -> labels.put(member, membership.labels(member.id())));
    var places = new Places(present.stream().map(StoreInfo::meta).toList(), labels);

    var stores = new HashMap<Long, Store>();
    infos.forEach(info -> stores.put(info.id(), store(info, places)));
    var members = labels.keySet().stream().map(member -> member(member, places)).toList();
    var ofRegions = exposure(regions, stores);
    var ofPd = exposure(members);

    var presentStores = present.stream().map(info -> store(info, places).server).toList();
    var locationLabels =
        driver.inspect(scheduling -> scheduling.settings().replication().locationLabels());
    int unreported = (int) regions.stream().filter(region -> !region.isReported()).count();
    int gaps = RegionInfo.gaps(regions);
    Function<Failure, Assessment> assess =
        failure ->
            new Assessment(
                new Causes(failure, presentStores, members, locationLabels),
                ofRegions,
                ofPd,
                unreported,
                gaps);
    return new FaultTolerance(
        assess.apply(Failure.STORE).answer(),
        assess.apply(Failure.MEMBER).answer(),
        assess.apply(Failure.HOST).answer(),
        assess.apply(Failure.ZONE).answer(),
        Arrays.stream(Failure.values()).map(assess).flatMap(one -> one.risks().stream()).toList());
  }

  private static boolean isRemoved(StoreInfo store) {
    return store.condition() == StoreInfo.Condition.TOMBSTONE || store.meta().physicallyDestroyed();
  }

  private Store store(StoreInfo info, Places places) {
    var meta = info.meta();
    boolean isLeaving = meta.state() == StoreMeta.State.OFFLINE;
    return new Store(
        new Server(Failure.STORE, info.id(), meta.name(), places.of(meta), state(info), isLeaving),
        info.stats().damagedRegions());
  }

  private State state(StoreInfo store) {
    if (isRemoved(store)
        || store.stats().stopping()
        || store.millisSinceHeartbeat() > silenceMillisMax
        || driver.health(store.id()) == StoreHealthStatus.OFFLINE) {
      return State.DOWN;
    }
    return store.heartbeatSeen() ? State.UP : State.AWAITED;
  }

  private Server member(Member member, Places places) {
    boolean isDue = clock.monotonicNanos() - startedNanos >= MEMBERS_DUE_AFTER.toNanos();
    var ifSilent = isDue ? State.DOWN : State.AWAITED;
    return new Server(
        Failure.MEMBER,
        member.id(),
        member.name(),
        places.of(member),
        isAlive.test(member) ? State.UP : ifSilent,
        /* isLeaving= */ false);
  }

  private static Exposure exposure(List<Server> members) {
    var voters =
        members.stream()
            .map(member -> new Voter(member, Peer.Role.VOTER, member.state() != State.DOWN))
            .toList();
    var exposure = new Exposure(Failure.MEMBER);
    exposure.add(new VoterSet(voters, List.of()), 1);
    return exposure;
  }

  private Exposure exposure(List<RegionInfo> regions, Map<Long, Store> stores) {
    var rules = driver.inspect(SchedulingCoordinator::effectiveRules);
    // Most Regions have the same voters as many others.
    var counts = new HashMap<VoterSet, Integer>();
    for (var region : regions) {
      counts.merge(voters(region, stores, rules), 1, Integer::sum);
    }
    var exposure = new Exposure(Failure.STORE);
    counts.forEach(exposure::add);
    return exposure;
  }

  /// Uses the rules at the start key; a Region that spans a rule boundary is about to be split.
  private static VoterSet voters(RegionInfo region, Map<Long, Store> stores, RuleSet rules) {
    var voters = new ArrayList<Voter>(region.region().peers().size());
    for (var peer : region.region().peers()) {
      if (!peer.isLearner()) {
        var store = stores.computeIfAbsent(peer.store(), FaultToleranceMonitor::purgedStore);
        voters.add(new Voter(store.server, peer.role(), works(region, peer, store)));
      }
    }
    return new VoterSet(voters, rules.rulesAt(region.region().range().start()));
  }

  private static boolean works(RegionInfo region, Peer peer, Store store) {
    return store.server.state() != State.DOWN
        && (region.downPeers().isEmpty() || !region.isDown(peer))
        && (region.pendingPeers().isEmpty() || !region.isPending(peer))
        && !store.damagedRegions.contains(region.id());
  }

  private static Store purgedStore(long id) {
    var nowhere = new Server.Place("", null, /* hasHostLabel= */ false);
    return new Store(
        new Server(Failure.STORE, id, "", nowhere, State.DOWN, /* isLeaving= */ true), Set.of());
  }
}
