package dev.cairn.pd.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import kvproto.cairnpb.LogRawGap;
import org.junit.jupiter.api.Test;

final class RawGapListTest {
  private static LogRawGap gap(long fromTs, long toTs) {
    return LogRawGap.newBuilder().setFromTs(fromTs).setToTs(toTs).build();
  }

  @Test
  void gapsThatOverlapBecomeOne() {
    assertThat(RawGapList.with(List.of(gap(1, 3), gap(5, 6), gap(7, 8), gap(10, 11)), gap(2, 9)))
        .containsExactly(gap(1, 9), gap(10, 11));
  }

  @Test
  void aFullListJoinsItsClosestGaps() {
    var full =
        LongStream.range(0, RawGapList.GAPS_MAX).mapToObj(i -> gap(10 * i, 10 * i + 1)).toList();

    assertThat(RawGapList.with(full, gap(13, 14)))
        .hasSize(RawGapList.GAPS_MAX)
        .startsWith(gap(0, 1), gap(10, 14), gap(20, 21));
  }
}
