/// Replicates PD's metadata, an ordered map, to all members through one Raft group.
///
/// Only the leader makes decisions, based on its applied state; the log carries the resulting
/// writes, not the requests. The rest of PD is therefore independent of Raft: the leader gets a
/// [dev.cairn.pd.metadata.kv.MetaStore] for its term, builds all other state from it, and discards
/// that state when the term ends.
///
/// Start with [dev.cairn.pd.metadata.raft.MetaReplica], then
/// [dev.cairn.pd.metadata.raft.MetaGroupLogic].
@NullMarked
package dev.cairn.pd.metadata.raft;

import org.jspecify.annotations.NullMarked;
