/// The Raft log: persisted entries ([dev.cairn.raft.log.LogView]), followed by an unstable tail
/// that is still being written.
///
/// Invariants: indexes are contiguous; terms never decrease along the log; entries at or below the
/// commit index are never replaced; a peer acknowledges an entry only once it is durable.
@NullMarked
package dev.cairn.raft.log;

import org.jspecify.annotations.NullMarked;
