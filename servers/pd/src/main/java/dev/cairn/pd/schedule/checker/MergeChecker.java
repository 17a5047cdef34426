package dev.cairn.pd.schedule.checker;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.RegionBounds;
import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionQuorum;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.schedule.operator.OperatorStep;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Finds small Regions and creates operators that merge them into an adjacent Region.
///
/// Both Regions must have a leader and the configured voters, none of them down, pending or on a
/// leaving store, and neither may have split recently. The smaller neighbour is preferred. The
/// source's peers first move to the target's stores, one at a time.
///
/// Not thread-safe.
public final class MergeChecker {
  private final StoreSetInformer informer;
  private final PlacementChecker placement;
  private final IdAllocator ids;
  private final Clock clock;
  private final Supplier<MergeLimits> limits;
  private final long startedNanos;
  private final Map<Long, Long> splitNanosByRegion = new HashMap<>();

  /// Looks up adjacent Regions.
  public interface AdjacentRegions {
    /// The left neighbour, or null.
    @Nullable RegionInfo previous(RegionInfo region);

    /// The right neighbour, or null.
    @Nullable RegionInfo next(RegionInfo region);
  }

  /// The two operators of one merge.
  ///
  /// @param source merges the source Region into the target
  /// @param target keeps other operators off the target Region meanwhile
  public record MergeOperators(Operator source, Operator target) {}

  /// Creates a checker that allocates the ids of new peers from `ids`.
  public MergeChecker(
      StoreSetInformer informer,
      PlacementChecker placement,
      IdAllocator ids,
      Clock clock,
      Supplier<MergeLimits> limits) {
    this.informer = informer;
    this.placement = placement;
    this.ids = ids;
    this.clock = clock;
    this.limits = limits;
    this.startedNanos = clock.monotonicNanos();
  }

  /// Records a split, which exempts the Region from merging for `split-merge-interval`.
  public void recordRegionSplit(long region) {
    long now = clock.monotonicNanos();
    splitNanosByRegion.values().removeIf(at -> hasIntervalElapsed(at, now));
    splitNanosByRegion.put(region, now);
  }

  private boolean hasIntervalElapsed(long since, long now) {
    return now - since >= limits.get().interval().toNanos();
  }

  private boolean wasRecentlySplit(RegionInfo region, long now) {
    var since = splitNanosByRegion.get(region.id());
    return since != null && !hasIntervalElapsed(since, now);
  }

  /// The operators that merge `region` into a neighbour, if it should be merged.
  public Optional<MergeOperators> check(RegionInfo region, AdjacentRegions neighbours) {
    long now = clock.monotonicNanos();
    if (!hasIntervalElapsed(startedNanos, now) || !isSmall(region) || !isMergeable(region, now)) {
      return Optional.empty();
    }
    var target =
        smaller(
            targetCandidate(region, neighbours.previous(region), now),
            targetCandidate(region, neighbours.next(region), now));
    return target == null ? Optional.empty() : Optional.of(createMergeOperators(region, target));
  }

  private boolean isSmall(RegionInfo region) {
    return limits
        .get()
        .isSmall(region.traffic().approximateSize(), region.traffic().approximateKeys());
  }

  /// A size of 0 means unknown: an empty Region reports 1.
  private boolean isMergeable(RegionInfo region, long now) {
    return region.traffic().approximateSize() > 0
        && region.leader() != null
        && region.learners().isEmpty()
        && placement.isReplicated(region)
        && region.voters().stream().allMatch(peer -> isHealthy(region, peer))
        && !wasRecentlySplit(region, now);
  }

  private boolean isHealthy(RegionInfo region, Peer peer) {
    var store = informer.store(peer.store());
    return store != null
        && !store.isLeaving()
        && RegionQuorum.isLive(region, peer, informer::store);
  }

  private @Nullable RegionInfo targetCandidate(
      RegionInfo region, @Nullable RegionInfo neighbour, long now) {
    return neighbour != null
            && isMergeable(neighbour, now)
            && keepsBoundsDecodable(region.region().range(), neighbour.region().range())
            && placement.allowsSingleRegion(
                union(region.region().range(), neighbour.region().range()))
            && limits
                .get()
                .allowsMergedSize(
                    region.traffic().approximateSize() + neighbour.traffic().approximateSize(),
                    region.traffic().approximateKeys() + neighbour.traffic().approximateKeys())
        ? neighbour
        : null;
  }

  /// A decodable boundary may be a guard ([RegionBounds]), so it is removed only if the merged
  /// Region also has decodable boundaries.
  private static boolean keepsBoundsDecodable(KeyRange range, KeyRange other) {
    var removed = range.start().compareTo(other.start()) < 0 ? other.start() : range.start();
    return !RegionBounds.isDecodable(removed) || RegionBounds.isDecodable(union(range, other));
  }

  private static KeyRange union(KeyRange range, KeyRange other) {
    boolean first = range.start().compareTo(other.start()) < 0;
    return new KeyRange(first ? range.start() : other.start(), first ? other.end() : range.end());
  }

  private static @Nullable RegionInfo smaller(
      @Nullable RegionInfo previous, @Nullable RegionInfo next) {
    if (previous == null || next == null) {
      return previous == null ? next : previous;
    }
    return previous.traffic().approximateSize() < next.traffic().approximateSize()
        ? previous
        : next;
  }

  /// Creates the operators that merge `source` into the adjacent `target`.
  public MergeOperators createMergeOperators(RegionInfo source, RegionInfo target) {
    var steps = new ArrayList<OperatorStep>();
    for (var peer : target.region().peers()) {
      if (source.region().peerOn(peer.store()) == null) {
        long id = ids.next();
        steps.add(new OperatorStep.AddLearner(id, peer.store()));
        steps.add(new OperatorStep.PromoteLearner(id, peer.store()));
      }
    }
    for (var peer : source.region().peers()) {
      if (target.region().peerOn(peer.store()) == null) {
        steps.add(new OperatorStep.RemovePeer(peer.id(), peer.store()));
      }
    }
    steps.add(new OperatorStep.Merge(source.region().epoch().version(), target.region()));
    return new MergeOperators(
        Operator.of(source, Operator.Kind.MERGE, OperatorStep.Merge.DESCRIPTION, steps),
        Operator.of(
            target,
            Operator.Kind.MERGE,
            OperatorStep.Merge.DESCRIPTION,
            List.of(new OperatorStep.AwaitMerge(source.region()))));
  }
}
