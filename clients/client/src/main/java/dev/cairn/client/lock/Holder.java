package dev.cairn.client.lock;

/// Who has a lock.
///
/// @param name as given to [Locks#of]
/// @param fencingToken see [Lease#fencingToken]
public record Holder(String name, long fencingToken) {}
