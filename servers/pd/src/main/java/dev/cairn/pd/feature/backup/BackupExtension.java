package dev.cairn.pd.feature.backup;

import dev.cairn.net.access.Permission;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.pd.api.http.HttpApi;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.extension.LeaderCore;
import dev.cairn.pd.extension.MemberContext;
import dev.cairn.pd.extension.PdExtension;
import dev.cairn.pd.extension.TermBuilder;
import dev.cairn.pd.service.tso.TsoClock;
import java.time.Duration;
import java.util.Optional;

/// Keeps the log backup's task and the backup schedule, which the stores carry out.
public final class BackupExtension implements PdExtension {
  private static final Duration TICK = Duration.ofSeconds(1);

  public BackupExtension(MemberContext member) {
    var term = member.currentTerm();
    LogBackupMetrics.register(
        member.metrics(), term.find(TsoClock.class), term.find(LogBackupTasks.class));
    BackupScheduleMetrics.register(member.metrics(), term.find(BackupSchedules.class));
  }

  @Override
  public PermissionTable addPermissions(PermissionTable table) {
    return table
        .with(Permission.INSPECT, "cairnpb.LogBackupTask/", "GetLogTaskStatus")
        .with(Permission.MEMBER, "cairnpb.LogBackupTask/", "LogTaskHeartbeat", "ClaimBackupStorage")
        .with(Permission.INSPECT, "cairnpb.BackupSchedules/", "GetBackupSchedule")
        .with(Permission.MEMBER, "cairnpb.BackupSchedules/", "BackupScheduleHeartbeat");
  }

  @Override
  public void startTerm(LeaderCore core, TermBuilder term) {
    var env = core.env();
    var verifier =
        new StoreVerifier(
            id ->
                Optional.ofNullable(core.driver().store(id))
                    .map(StoreInfo::meta)
                    .filter(store -> store.state() != StoreMeta.State.TOMBSTONE)
                    .map(StoreMeta::address),
            new GrpcDigestReader(core.probes().channels()));
    var tasks =
        new LogBackupTasks(core.meta(), env.clock(), core.safePoints(), core::nextTimestamp);
    var history = new BackupHistory(core.meta(), tasks, core::nextTimestamp, env.random());
    term.publish(LogBackupTasks.class, tasks);
    term.addService(new LogBackupTaskService(core, tasks, history, verifier));
    term.every(TICK, tasks::tick);

    var schedules =
        new BackupSchedules(core.meta(), core.oracle().clock(), core::nextTimestamp, tasks);
    term.publish(BackupSchedules.class, schedules);
    term.addService(new BackupScheduleService(core, schedules, verifier));
    term.addRoutes(
        router -> router.get("/backup-schedule", _ -> HttpApi.ok(schedules.status().toJson())));
    term.every(TICK, schedules::tick);

    var locks =
        new ExpiredLockResolver(
            env.loops(),
            core.probes().lockResolverClient(core.driver()),
            tasks::task,
            tasks::takeHeldFlush,
            core::nextTimestamp,
            core.onFailure());
    term.every(TICK, locks::tick);
    term.every(TICK, () -> tasks.setDamagedTxns(locks.damagedTxns()));
    term.onStop(locks::close);
  }
}
