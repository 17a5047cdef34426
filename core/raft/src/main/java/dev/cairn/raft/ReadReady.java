package dev.cairn.raft;

/// A read that may be served once this peer has applied `index`.
///
/// @param id as passed to [RaftNode#readIndex]
public record ReadReady(long id, long index) {}
