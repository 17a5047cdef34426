package dev.cairn.raft;

import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.HardState;
import dev.cairn.raft.log.SnapshotMeta;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A batch of work for the application, like etcd's `Ready`. [RaftNode] specifies the order of
/// processing.
///
/// Immutable.
///
/// @param number the sequence number, from 1, to pass to [RaftNode#onPersisted]
/// @param hardState to persist; null if unchanged
/// @param entries to append, replacing any existing entries from the first one's index on
/// @param snapshot to install; it resets the log before `entries` are appended
/// @param mustSync whether the output must be durable before `afterPersisted` is sent: it has
///   entries, a snapshot, a new term or vote, or a commit index that commits a conf change
/// @param messages may be sent immediately
/// @param afterPersisted may be sent once this and all earlier outputs are durable
/// @param committed contiguous entries to apply in order; already durable on this peer
/// @param reads may be served once their index is applied
/// @param droppedReads ids of reads that will get no read index; retry them or reply "not leader"
/// @param snapshotsWanted peers that need a snapshot, each listed once until
///   [RaftNode#reportSnapshot]
/// @param roundStarted the node's latest heartbeat round; rounds started since the last output are
///   in `messages`
/// @param roundConfirmed the latest round that a quorum acknowledged in this term; 0 if none or not
///   the leader
/// @param transitions changes of role, term and leader, in order
public record Ready(
    long number,
    @Nullable HardState hardState,
    List<Entry> entries,
    @Nullable SnapshotMeta snapshot,
    boolean mustSync,
    List<Message> messages,
    List<Message> afterPersisted,
    List<Entry> committed,
    List<ReadReady> reads,
    List<Long> droppedReads,
    List<Long> snapshotsWanted,
    long roundStarted,
    long roundConfirmed,
    List<Transition> transitions) {}
