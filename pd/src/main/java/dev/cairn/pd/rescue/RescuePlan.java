package dev.cairn.pd.rescue;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The unsafe recovery plan for the cluster: which Regions recover from a surviving replica, and
/// which ranges are lost entirely.
///
/// @param survivors the Regions that have a surviving replica but no quorum, in key order
/// @param holes the ranges with no surviving replica, in key order
public record RescuePlan(List<Survivor> survivors, List<KeyRange> holes) {
  /// Orders logs as a Raft election does: by last term, then last index. Ties go to the lower store
  /// id.
  private static final Comparator<Remains> LONGEST_LOG =
      Comparator.comparingLong(Remains::lastTerm)
          .thenComparingLong(Remains::lastIndex)
          .thenComparing(Comparator.comparingLong(Remains::store).reversed());

  private static final Comparator<Remains> NEWEST =
      Comparator.comparingLong((Remains one) -> one.region().epoch().version())
          .thenComparingLong(one -> one.region().epoch().confVer())
          .reversed();

  public RescuePlan {
    survivors = List.copyOf(survivors);
    holes = List.copyOf(holes);
  }

  /// A Region that recovers from one peer. Writes that this peer lacks are lost.
  ///
  /// @param region the newest surviving Region metadata
  /// @param chosen the peer with the most up-to-date log, a voter if one survives
  /// @param others the other surviving peers
  public record Survivor(Region region, Remains chosen, List<Remains> others) {
    public Survivor {
      others = List.copyOf(others);
    }
  }

  /// Computes the plan from the reports of all stores that are not `lost`.
  public static RescuePlan of(Set<Long> lost, Collection<Remains> found) {
    var byRegion = new HashMap<Long, List<Remains>>();
    var cover = new TreeMap<Key, Region>();
    for (Remains one : found.stream().sorted(NEWEST).toList()) {
      if (one.peer() == null) {
        continue;
      }
      var region = one.region();
      var known = byRegion.get(region.id());
      if (known != null) {
        known.add(one);
      } else if (isFree(region.range(), cover)) {
        cover.put(region.range().start(), region);
        byRegion.put(region.id(), new ArrayList<>(List.of(one)));
      }
    }
    var survivors = new ArrayList<Survivor>();
    for (Region region : cover.values()) {
      if (!region.hasQuorumWithout(lost::contains)) {
        survivors.add(survivor(region, byRegion));
      }
    }
    return new RescuePlan(survivors, holes(cover.values()));
  }

  /// Whether no newer Region overlaps the range. If one does, the report predates a split or merge.
  private static boolean isFree(KeyRange range, TreeMap<Key, Region> cover) {
    var before = cover.floorEntry(range.start());
    var behind = cover.ceilingEntry(range.start());
    return (before == null || !before.getValue().range().overlaps(range))
        && (behind == null || !behind.getValue().range().overlaps(range));
  }

  private static Survivor survivor(Region region, Map<Long, List<Remains>> byRegion) {
    var left = new ArrayList<>(byRegion.getOrDefault(region.id(), List.of()));
    left.removeIf(one -> region.peerOn(one.store()) == null);
    var voters = left.stream().filter(one -> isVoter(region.peerOn(one.store()))).toList();
    var chosen = (voters.isEmpty() ? left : voters).stream().max(LONGEST_LOG).orElseThrow();
    left.remove(chosen);
    return new Survivor(region, chosen, left);
  }

  private static boolean isVoter(@Nullable Peer peer) {
    return peer != null && !peer.isLearner();
  }

  private static List<KeyRange> holes(Collection<Region> ascending) {
    var holes = new ArrayList<KeyRange>();
    var covered = Key.EMPTY;
    for (Region region : ascending) {
      if (region.range().start().compareTo(covered) > 0) {
        holes.add(new KeyRange(covered, region.range().start()));
      }
      covered = region.range().end();
      if (covered.isEmpty()) {
        return holes;
      }
    }
    holes.add(new KeyRange(covered, Key.EMPTY));
    return holes;
  }

  /// Whether there is nothing to recover.
  public boolean isEmpty() {
    return survivors.isEmpty() && holes.isEmpty();
  }

  /// The number of Regions to recover plus the number of holes.
  public int size() {
    return survivors.size() + holes.size();
  }
}
