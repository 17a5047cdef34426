package dev.cairn.client;

import java.time.Instant;

/// The wall time of a cluster, by which its raw pairs expire.
///
/// @param time the median of the stores' clocks
/// @param isFromTimestamps whether `time` is that of PD's timestamps instead, as with TiKV. Those
///   stay ahead for long after PD's clock was wrong.
public record ClusterTime(Instant time, boolean isFromTimestamps) {}
