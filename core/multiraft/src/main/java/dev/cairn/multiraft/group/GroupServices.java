package dev.cairn.multiraft.group;

import dev.cairn.base.env.Clock;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.multiraft.apply.ApplyWorker;
import dev.cairn.multiraft.persist.PersistRequest;
import dev.cairn.multiraft.transport.Transport;
import java.time.Duration;
import java.util.function.Consumer;

/// The services that a group depends on.
///
/// @param log the Raft log that all groups share
/// @param worker applies this group's entries
/// @param persist collects the log writes that are submitted at the end of the poller's round
/// @param diskReader runs reads that must not block the poller
/// @param tick the Raft tick interval
/// @param hibernateTicks the ticks without a request after which the group may hibernate; 0 for
///   never
public record GroupServices(
    Clock clock,
    RaftLog log,
    Transport transport,
    ApplyWorker worker,
    Backlog backlog,
    ProposalPacer pacer,
    Consumer<PersistRequest> persist,
    Consumer<Runnable> diskReader,
    Duration tick,
    int hibernateTicks) {}
