package dev.cairn.engine.raftlog.segment;

import dev.cairn.base.error.Invariant;

/// Sizes of a [SegmentRaftLog], in bytes.
///
/// @param segmentBytes the size at which a new segment is started; a single batch may be larger
/// @param prewriteBytes how far ahead a segment is preallocated with zeros while batches are small,
///   which makes a sync cheaper; 0 disables it
/// @param cacheBytes the limit of the entry cache, over all groups
/// @param rewriteChunkBytes how much GC rewrites at a time while writers wait
/// @param liveFractionMax the oldest segment is collected once at most this fraction of it is live
public record SegmentRaftLogConfig(
    long segmentBytes,
    int prewriteBytes,
    long cacheBytes,
    int rewriteChunkBytes,
    double liveFractionMax) {
  /// The upper limit of `segmentBytes`, as offsets have 32 bits.
  public static final long SEGMENT_BYTES_MAX = 1L << 30;

  /// The upper limit of `liveFractionMax`. A freshly rewritten segment must not qualify for GC
  /// again, and with the smallest entries only 45% of its bytes count as live.
  public static final double LIVE_FRACTION_MAX = 0.4;

  /// Checks the limits.
  public SegmentRaftLogConfig {
    Invariant.check(
        segmentBytes >= 512 && segmentBytes <= SEGMENT_BYTES_MAX,
        "segmentBytes must be 512 bytes to 1 GiB");
    Invariant.check(
        prewriteBytes >= 0 && prewriteBytes <= 64 << 20, "prewriteBytes must be 0 to 64 MiB");
    Invariant.check(cacheBytes >= 0, "cacheBytes must not be negative");
    Invariant.check(
        rewriteChunkBytes >= 256 && rewriteChunkBytes <= 64 << 20,
        "rewriteChunkBytes must be 256 bytes to 64 MiB");
    Invariant.check(
        liveFractionMax >= 0 && liveFractionMax <= LIVE_FRACTION_MAX,
        "liveFractionMax must be 0 to " + LIVE_FRACTION_MAX);
  }

  /// The defaults for a store.
  public static SegmentRaftLogConfig defaults() {
    return new SegmentRaftLogConfig(128 << 20, 512 << 10, 64 << 20, 512 << 10, 0.25);
  }

  /// A copy with another segment size.
  public SegmentRaftLogConfig withSegmentBytes(long bytes) {
    return new SegmentRaftLogConfig(
        bytes, prewriteBytes, cacheBytes, rewriteChunkBytes, liveFractionMax);
  }

  /// A copy with another cache limit.
  public SegmentRaftLogConfig withCacheBytes(long bytes) {
    return new SegmentRaftLogConfig(
        segmentBytes, prewriteBytes, bytes, rewriteChunkBytes, liveFractionMax);
  }
}
