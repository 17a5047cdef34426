package dev.cairn.multiraft.transport;

/// Identifies a peer and its store.
///
/// @param id the peer id, which is also its Raft node id
public record PeerRef(long id, long store, boolean learner) {}
