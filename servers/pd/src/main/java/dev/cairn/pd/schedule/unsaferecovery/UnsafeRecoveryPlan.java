package dev.cairn.pd.schedule.unsaferecovery;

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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The unsafe recovery plan for the cluster: which Regions recover from a surviving replica, and
/// which ranges are lost entirely.
///
/// @param survivors the Regions that have a surviving replica but no quorum, in key order
/// @param holes the ranges with no surviving replica, in key order
public record UnsafeRecoveryPlan(List<Survivor> survivors, List<KeyRange> holes) {
  /// Orders logs as a Raft election does: by last term, then last index. Ties go to the lower store
  /// id.
  private static final Comparator<SurvivingPeerReport> LONGEST_LOG =
      Comparator.comparingLong(SurvivingPeerReport::lastTerm)
          .thenComparingLong(SurvivingPeerReport::lastIndex)
          .thenComparing(Comparator.comparingLong(SurvivingPeerReport::store).reversed());

  private static final Comparator<SurvivingPeerReport> NEWEST =
      Comparator.comparingLong((SurvivingPeerReport report) -> report.region().epoch().version())
          .thenComparingLong(report -> report.region().epoch().confVer())
          .reversed();

  public UnsafeRecoveryPlan {
    survivors = List.copyOf(survivors);
    holes = List.copyOf(holes);
  }

  /// A Region that recovers from one peer. Writes that this peer lacks are lost.
  ///
  /// @param region the newest surviving Region metadata
  /// @param chosen the peer with the most up-to-date log, a voter if one survives
  /// @param others the other surviving peers
  public record Survivor(
      Region region, SurvivingPeerReport chosen, List<SurvivingPeerReport> others) {
    public Survivor {
      others = List.copyOf(others);
    }
  }

  /// Computes the plan from the reports of all stores that are not `failedStores`.
  public static UnsafeRecoveryPlan of(
      Set<Long> failedStores, Collection<SurvivingPeerReport> reports) {
    var byRegion = new HashMap<Long, List<SurvivingPeerReport>>();
    var newestByStart = new TreeMap<Key, Region>();
    for (SurvivingPeerReport report : reports.stream().sorted(NEWEST).toList()) {
      if (report.peer() == null) {
        continue;
      }
      var region = report.region();
      var known = byRegion.get(region.id());
      if (known != null) {
        known.add(report);
      } else if (isUncovered(region.range(), newestByStart)) {
        newestByStart.put(region.range().start(), region);
        byRegion.put(region.id(), new ArrayList<>(List.of(report)));
      }
    }
    var survivors = new ArrayList<Survivor>();
    for (Region region : newestByStart.values()) {
      if (!region.hasQuorumWithout(failedStores::contains)) {
        survivors.add(chooseSurvivor(region, byRegion));
      }
    }
    return new UnsafeRecoveryPlan(survivors, holes(newestByStart.values()));
  }

  /// Whether no newer Region overlaps the range. If one does, the report predates a split or merge.
  private static boolean isUncovered(KeyRange range, TreeMap<Key, Region> newestByStart) {
    var previous = newestByStart.floorEntry(range.start());
    var next = newestByStart.ceilingEntry(range.start());
    return (previous == null || !previous.getValue().range().overlaps(range))
        && (next == null || !next.getValue().range().overlaps(range));
  }

  private static Survivor chooseSurvivor(
      Region region, Map<Long, List<SurvivingPeerReport>> byRegion) {
    var candidates = new ArrayList<>(byRegion.getOrDefault(region.id(), List.of()));
    candidates.removeIf(report -> region.peerOn(report.store()) == null);
    var voters =
        candidates.stream().filter(report -> isVoter(region.peerOn(report.store()))).toList();
    var chosen = (voters.isEmpty() ? candidates : voters).stream().max(LONGEST_LOG).orElseThrow();
    candidates.remove(chosen);
    return new Survivor(region, chosen, candidates);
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

  /// The ranges that can lose writes.
  public List<KeyRange> ranges() {
    return Stream.concat(survivors.stream().map(one -> one.region().range()), holes.stream())
        .toList();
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
