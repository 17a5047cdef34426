package dev.cairn.dashboard;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.base.env.Clock;
import dev.cairn.pd.api.grpc.PeerLogReader;
import dev.cairn.pd.config.HealthConfig;
import dev.cairn.pd.feature.backup.LogBackupTasks;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.safepoint.GcStateManager;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import kvproto.cairnpb.FenceSet;
import kvproto.cairnpb.JobRecord;
import kvproto.cairnpb.ShedReport;
import kvproto.mvccpb.KeyValue;

/// The services of the current term that the views read.
///
/// @param clock the clock that timestamps follow
/// @param isAlive whether a PD member has responded to the leader recently
/// @param etcdKeys lists the keys under a directory; blocks
/// @param backupSchedule gives the status of the backup schedule, as its route does
/// @param scheduledRuns gives the latest runs of the backup schedule
/// @param shedLoad gives the queries that this member has shed
record LeaderState(
    Clock clock,
    PlacementDriver driver,
    HealthConfig health,
    Predicate<Member> isAlive,
    Keyspaces keyspaces,
    GcStateManager gc,
    LogBackupTasks logTasks,
    PeerLogReader peerLogs,
    Function<String, List<KeyValue>> etcdKeys,
    Supplier<FenceSet> writeFences,
    Supplier<ObjectNode> backupSchedule,
    Supplier<List<JobRecord>> scheduledRuns,
    Supplier<ShedReport> shedLoad) {}
