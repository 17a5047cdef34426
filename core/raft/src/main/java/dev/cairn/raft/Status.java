package dev.cairn.raft;

import dev.cairn.raft.membership.ConfState;
import dev.cairn.raft.role.RoleKind;
import java.util.List;

/// A snapshot of a node's state, for status pages and decisions off the hot path.
///
/// @param self this peer's id
/// @param vote the peer it voted for in this term, or 0
/// @param leader the known leader, or 0
/// @param commit the commit index
/// @param applied the highest index reported as applied
/// @param persisted the highest index reported as durable
/// @param lastIndex the last log index, durable or not
/// @param configuration the membership as of `applied`
/// @param transferTarget the target of a leader transfer, or 0
/// @param peers each peer's progress, ordered by id; empty unless this is the leader
public record Status(
    long self,
    RoleKind role,
    long term,
    long vote,
    long leader,
    long commit,
    long applied,
    long persisted,
    long lastIndex,
    ConfState configuration,
    long transferTarget,
    List<PeerStatus> peers) {}
