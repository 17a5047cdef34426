package dev.cairn.multiraft;

import dev.cairn.multiraft.group.PacingPolicy;
import dev.cairn.raft.RaftConfig;
import java.time.Duration;

/// The configuration of [MultiRaft].
///
/// @param pollers the number of poller threads
/// @param applyWorkers the number of apply threads
/// @param tick the Raft tick interval
/// @param hibernateTicks the ticks without a request after which a group hibernates; 0 for never
/// @param mailboxCapacity the capacity of a group's mailbox; beyond it, commands are rejected and
///   Raft messages are dropped
public record MultiRaftConfig(
    int pollers,
    int applyWorkers,
    Duration tick,
    RaftConfig raft,
    int hibernateTicks,
    int mailboxCapacity,
    PacingPolicy pacing) {}
