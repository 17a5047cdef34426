package dev.cairn.store.config;

import static dev.cairn.base.config.Online.Effect.AT_ONCE;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigChecks;
import dev.cairn.base.config.Default;
import dev.cairn.base.config.Online;

/// The `[split]` section: load-based splits of Regions with many reads.
///
/// @param qpsThreshold Reads per second at which a Region counts as hot. At least 1.
/// @param byteThreshold Bytes read per second at which a Region counts as hot. Not 0.
/// @param detectTimes Consecutive seconds for which a Region must be hot before it is split. At
///   least 1.
/// @param sampleNum Number of reads sampled per second to choose the split key. At least 1.
/// @param sampleThreshold Minimum total number of samples needed for a split. At least 1.
/// @param splitBalanceScore Limit on the difference between the reads on the two sides of a split
///   key, as a share of their sum, 0 to 1.
/// @param splitContainedScore Limit on the share of reads that span the split key, 0 to 1.
public record SplitSettings(
    @Default("3000") @Online(AT_ONCE) long qpsThreshold,
    @Default("30MiB") @Online(AT_ONCE) ByteSize byteThreshold,
    @Default("10") @Online(AT_ONCE) int detectTimes,
    @Default("20") @Online(AT_ONCE) int sampleNum,
    @Default("100") @Online(AT_ONCE) int sampleThreshold,
    @Default("0.8") @Online(AT_ONCE) double splitBalanceScore,
    @Default("0.5") @Online(AT_ONCE) double splitContainedScore) {
  public SplitSettings {
    ConfigChecks.requireAtLeastOne("qps-threshold", qpsThreshold);
    ConfigChecks.requireNonZero("byte-threshold", byteThreshold);
    ConfigChecks.requireAtLeastOne("detect-times", detectTimes);
    ConfigChecks.requireAtLeastOne("sample-num", sampleNum);
    ConfigChecks.requireAtLeastOne("sample-threshold", sampleThreshold);
    ConfigChecks.requireRatio("split-balance-score", splitBalanceScore);
    ConfigChecks.requireRatio("split-contained-score", splitContainedScore);
  }
}
