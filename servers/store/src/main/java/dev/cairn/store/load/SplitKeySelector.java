package dev.cairn.store.load;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.bytes.RegionBounds;
import dev.cairn.store.config.SplitSettings;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// Chooses a split key among the bounds of sampled reads. It balances the reads on both sides and
/// minimizes the reads that span the key.
final class SplitKeySelector {
  /// An undecodable key costs up to two more Regions ([RegionBounds]), so it must score this much
  /// better than every decodable one.
  private static final double UNDECODABLE_PENALTY = 1.0 / RegionBounds.STEPS_PER_PART;

  private SplitKeySelector() {}

  /// Returns the best key strictly inside `range`. Empty if none qualifies, as when all reads hit
  /// one key or scan the whole Region.
  static Optional<Key> choose(KeyRange range, List<ReadRange> reads, SplitSettings limits) {
    if (reads.size() < limits.sampleThreshold()) {
      return Optional.empty();
    }
    var candidates = new TreeSet<Key>();
    for (ReadRange read : reads) {
      for (Key end : List.of(read.from(), read.to())) {
        var key = Key.of(MemComparable.withoutWhatFollows(end.bytes()));
        candidates.add(key);
        if (!RegionBounds.isDecodable(key)) {
          candidates.add(RegionBounds.ceiling(key));
        }
      }
    }
    Key best = null;
    double bestScore = Double.MAX_VALUE;
    for (Key key : candidates) {
      if (key.compareTo(range.start()) > 0 && range.contains(key)) {
        double score =
            score(key, range, reads, limits)
                + (RegionBounds.isDecodable(key) ? 0 : UNDECODABLE_PENALTY);
        if (score < bestScore) {
          best = key;
          bestScore = score;
        }
      }
    }
    return Optional.ofNullable(best);
  }

  /// 0 is best; [Double#MAX_VALUE] if the key does not qualify. A read that spans one of the key's
  /// guards needs several requests too, so it counts for neither side.
  private static double score(
      Key key, KeyRange range, List<ReadRange> reads, SplitSettings limits) {
    var bounds = RegionBounds.withGuards(List.of(key), range);
    int left = 0;
    int right = 0;
    for (ReadRange read : reads) {
      int side = bounds.stream().anyMatch(bound -> read.side(bound) == 0) ? 0 : read.side(key);
      if (side < 0) {
        left++;
      } else if (side > 0) {
        right++;
      }
    }
    int oneSided = left + right;
    if (oneSided == 0) {
      return Double.MAX_VALUE;
    }
    double imbalance = Math.abs(left - right) / (double) oneSided;
    double crossing = (reads.size() - oneSided) / (double) reads.size();
    return imbalance < limits.splitBalanceScore() && crossing < limits.splitContainedScore()
        ? imbalance + crossing
        : Double.MAX_VALUE;
  }
}
