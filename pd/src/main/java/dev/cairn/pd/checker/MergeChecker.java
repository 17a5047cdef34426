package dev.cairn.pd.checker;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.RegionBounds;
import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.Quorum;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.meta.IdAllocator;
import dev.cairn.pd.operator.Operator;
import dev.cairn.pd.operator.Step;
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
  private final StoreBoard board;
  private final Placement placement;
  private final IdAllocator ids;
  private final Clock clock;
  private final Supplier<MergeLimits> limits;
  private final long startedNanos;
  private final Map<Long, Long> divided = new HashMap<>();

  /// Looks up adjacent Regions.
  public interface Neighbours {
    /// The left neighbour, or null.
    @Nullable RegionInfo before(RegionInfo region);

    /// The right neighbour, or null.
    @Nullable RegionInfo behind(RegionInfo region);
  }

  /// The two operators of one merge.
  ///
  /// @param source merges the source Region into the target
  /// @param target keeps other operators off the target Region meanwhile
  public record Pair(Operator source, Operator target) {}

  /// Creates a checker that allocates the ids of new peers from `ids`.
  public MergeChecker(
      StoreBoard board,
      Placement placement,
      IdAllocator ids,
      Clock clock,
      Supplier<MergeLimits> limits) {
    this.board = board;
    this.placement = placement;
    this.ids = ids;
    this.clock = clock;
    this.limits = limits;
    this.startedNanos = clock.monotonicNanos();
  }

  /// Records a split, which exempts the Region from merging for `split-merge-interval`.
  public void divided(long region) {
    long now = clock.monotonicNanos();
    divided.values().removeIf(at -> isOver(at, now));
    divided.put(region, now);
  }

  private boolean isOver(long since, long now) {
    return now - since >= limits.get().interval().toNanos();
  }

  private boolean isFresh(RegionInfo region, long now) {
    var since = divided.get(region.id());
    return since != null && !isOver(since, now);
  }

  /// The operators that merge `region` into a neighbour, if it should be merged.
  public Optional<Pair> check(RegionInfo region, Neighbours neighbours) {
    long now = clock.monotonicNanos();
    if (!isOver(startedNanos, now) || !isSmall(region) || !isFit(region, now)) {
      return Optional.empty();
    }
    var target =
        smaller(
            candidate(region, neighbours.before(region), now),
            candidate(region, neighbours.behind(region), now));
    return target == null ? Optional.empty() : Optional.of(pair(region, target));
  }

  private boolean isSmall(RegionInfo region) {
    return limits
        .get()
        .isSmall(region.traffic().approximateSize(), region.traffic().approximateKeys());
  }

  /// A size of 0 means unknown: an empty Region reports 1.
  private boolean isFit(RegionInfo region, long now) {
    return region.traffic().approximateSize() > 0
        && region.leader() != null
        && region.learners().isEmpty()
        && placement.isComplete(region)
        && region.voters().stream().allMatch(peer -> isWell(region, peer))
        && !isFresh(region, now);
  }

  private boolean isWell(RegionInfo region, Peer peer) {
    var store = board.store(peer.store());
    return store != null && !store.isLeaving() && Quorum.isLive(region, peer, board::store);
  }

  private @Nullable RegionInfo candidate(RegionInfo region, @Nullable RegionInfo beside, long now) {
    return beside != null
            && isFit(beside, now)
            && keepsBoundsDecodable(region.region().range(), beside.region().range())
            && placement.isOneRegion(both(region.region().range(), beside.region().range()))
            && limits
                .get()
                .isBearable(
                    region.traffic().approximateSize() + beside.traffic().approximateSize(),
                    region.traffic().approximateKeys() + beside.traffic().approximateKeys())
        ? beside
        : null;
  }

  /// A decodable boundary may be a guard ([RegionBounds]), so it is removed only if the merged
  /// Region also has decodable boundaries.
  private static boolean keepsBoundsDecodable(KeyRange one, KeyRange other) {
    var removed = one.start().compareTo(other.start()) < 0 ? other.start() : one.start();
    return !RegionBounds.isDecodable(removed) || RegionBounds.isDecodable(both(one, other));
  }

  private static KeyRange both(KeyRange one, KeyRange other) {
    boolean first = one.start().compareTo(other.start()) < 0;
    return new KeyRange(first ? one.start() : other.start(), first ? other.end() : one.end());
  }

  private static @Nullable RegionInfo smaller(
      @Nullable RegionInfo before, @Nullable RegionInfo behind) {
    if (before == null || behind == null) {
      return before == null ? behind : before;
    }
    return before.traffic().approximateSize() < behind.traffic().approximateSize()
        ? before
        : behind;
  }

  /// Creates the operators that merge `source` into the adjacent `target`.
  public Pair pair(RegionInfo source, RegionInfo target) {
    var steps = new ArrayList<Step>();
    for (var peer : target.region().peers()) {
      if (source.region().peerOn(peer.store()) == null) {
        long id = ids.next();
        steps.add(new Step.AddLearner(id, peer.store()));
        steps.add(new Step.Promote(id, peer.store()));
      }
    }
    for (var peer : source.region().peers()) {
      if (target.region().peerOn(peer.store()) == null) {
        steps.add(new Step.RemovePeer(peer.id(), peer.store()));
      }
    }
    steps.add(new Step.Merge(source.region().epoch().version(), target.region()));
    return new Pair(
        Operator.of(source, Operator.Kind.MERGE, Step.Merge.DESCRIPTION, steps),
        Operator.of(
            target,
            Operator.Kind.MERGE,
            Step.Merge.DESCRIPTION,
            List.of(new Step.TakeOver(source.region()))));
  }
}
