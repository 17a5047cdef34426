package dev.cairn.store.region;

import dev.cairn.engine.replicated.Region;

/// The state of a merge's source Region, which serves no requests until the merge commits or rolls
/// back.
///
/// @param target the target Region, which must be unchanged when the merge commits
/// @param minIndex an index that every source peer's log has reached
/// @param commit the index of the PrepareMerge entry, where the source's log ends for the target
public record MergeState(Region target, long minIndex, long commit) {}
