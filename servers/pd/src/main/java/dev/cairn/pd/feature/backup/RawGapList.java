package dev.cairn.pd.feature.backup;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kvproto.cairnpb.LogRawGap;

/// Keeps a task's gaps of raw data sorted, disjoint and few.
final class RawGapList {
  /// Each heartbeat response and each write of the task has them all.
  static final int GAPS_MAX = 256;

  private RawGapList() {}

  /// Adds a gap. Beyond the limit, the two that are closest become one.
  static List<LogRawGap> with(List<LogRawGap> gaps, LogRawGap added) {
    var merged = new ArrayList<LogRawGap>();
    Stream.concat(gaps.stream(), Stream.of(added))
        .sorted(Comparator.comparingLong(LogRawGap::getFromTs))
        .forEach(gap -> {
          merged.add(gap);
          if (merged.size() > 1 && distance(merged, merged.size() - 1) <= 0) {
            joinWithPrevious(merged, merged.size() - 1);
          }
        });
    if (merged.size() > GAPS_MAX) {
      IntStream.range(1, merged.size())
          .boxed()
          .min(Comparator.comparingLong(index -> distance(merged, index)))
          .ifPresent(index -> joinWithPrevious(merged, index));
    }
    return merged;
  }

  private static long distance(List<LogRawGap> gaps, int index) {
    return gaps.get(index).getFromTs() - gaps.get(index - 1).getToTs();
  }

  private static void joinWithPrevious(List<LogRawGap> gaps, int index) {
    var previous = gaps.get(index - 1);
    long toTs = Math.max(previous.getToTs(), gaps.remove(index).getToTs());
    gaps.set(index - 1, previous.toBuilder().setToTs(toTs).build());
  }
}
