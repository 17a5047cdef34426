package dev.cairn.multiraft.transport;

/// The resolved ts of one group. A peer that has applied up to `index` has every write that will
/// ever commit at or before `timestamp`, regardless of later leader changes.
///
/// @param version the epoch version that this applies to
/// @param term 0 if the leader has confirmed its leadership. Otherwise the value holds only if the
///   receiver still follows the sender in this term: the two form a quorum, so no newer leader can
///   exist
public record GroupResolvedTs(long group, long version, long index, long timestamp, long term) {}
