package dev.cairn.raft.log;

import dev.cairn.raft.membership.ConfState;

/// A snapshot's metadata; its data is transferred outside Raft.
///
/// @param index the last entry included in the snapshot
/// @param term that entry's term
/// @param configuration the membership as of that entry
public record SnapshotMeta(long index, long term, ConfState configuration) {}
