package dev.cairn.store.pd;

import dev.cairn.engine.replicated.Region;

/// A peer's state, reported to PD during unsafe recovery.
///
/// @param region the Region as this peer knows it
/// @param lastTerm the term of its last log entry
/// @param lastIndex the index of that entry
/// @param commit its commit index
/// @param applied its applied index
/// @param isLeader whether it considers itself the leader
public record PeerReport(
    Region region, long lastTerm, long lastIndex, long commit, long applied, boolean isLeader) {}
