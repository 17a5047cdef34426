package dev.cairn.pd.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.PdExtensions;
import dev.cairn.pd.extension.RepeatingTask;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.recovery.MetadataFile;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import dev.cairn.pd.service.safepoint.GcStateManager;
import dev.cairn.pd.service.safepoint.MapGcEtcd;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import kvproto.cairnpb.BackupRunReport;
import kvproto.cairnpb.BackupScheduleHeartbeatRequest;
import kvproto.cairnpb.BackupScheduleHeartbeatResponse;
import kvproto.cairnpb.BackupScheduleInfo;
import kvproto.cairnpb.BackupScheduleProgress;
import kvproto.cairnpb.LogRangeCheckpoint;
import kvproto.cairnpb.LogTaskHeartbeatRequest;
import kvproto.cairnpb.ScheduledBackup;
import kvproto.cairnpb.StartLogTaskRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class BackupSchedulesTest {
  private static final String URL = "s3://bucket/a?region=r&secret-access-key=hidden";
  private static final String LOG = "s3://bucket/a/log-1";
  private static final Duration DAY = Duration.ofDays(1);

  private final ManualClock clock = new ManualClock(0, 1_800_000_000_000L);
  private final MapMetaStore meta = new MapMetaStore();
  private final LogBackupTasks logTasks =
      new LogBackupTasks(
          meta,
          clock,
          new GcStateManager(
              meta,
              clock,
              new KeyspaceManager(meta, clock),
              () -> FormatLevel.SUPPORTED,
              new MapGcEtcd()),
          this::timestamp);
  private BackupSchedules schedules = new BackupSchedules(meta, clock, this::timestamp, logTasks);
  private long lastTs;
  private boolean hasLease = true;

  private long timestamp() {
    if (!hasLease) {
      throw new CairnException(ErrorCode.PD_NOT_LEADING, "not leader");
    }
    lastTs = Math.max(lastTs + 1, Timestamps.ofMillis(clock.wallMillis()));
    return lastTs;
  }

  private void failOver() {
    schedules = new BackupSchedules(meta, clock, this::timestamp, logTasks);
  }

  private static BackupScheduleInfo.Builder daily() {
    return BackupScheduleInfo.newBuilder()
        .setStorageUrl(URL)
        .setIntervalMs(DAY.toMillis())
        .setRetentionMs(7 * DAY.toMillis())
        .setSetBy("command");
  }

  @BeforeEach
  void setSchedule() {
    schedules.set(daily().build());
  }

  private BackupScheduleHeartbeatResponse send(long store, long run) {
    return schedules.heartbeat(
        BackupScheduleHeartbeatRequest.newBuilder().setStoreId(store).setRunId(run).build(), true);
  }

  private long grant(long store) {
    return send(store, 0).getGrant().getRunId();
  }

  /// Returns whether the report was accepted.
  private boolean report(long run, BackupRunReport.Builder report) {
    var request = BackupScheduleHeartbeatRequest.newBuilder().setRunId(run).setReport(report);
    return schedules.heartbeat(request.build(), false).getLeaseMs() > 0;
  }

  private void startLog(String location) {
    logTasks.start(StartLogTaskRequest.newBuilder().setName("log").setStorageUrl(location).build());
  }

  private boolean succeed(long run) {
    if (logTasks.task().isEmpty()) {
      startLog(LOG);
    }
    long ts = timestamp();
    var progress =
        BackupScheduleProgress.newBuilder()
            .setOwnLogLocation(LOG)
            .setLogStartTs(logTasks.task().orElseThrow().getStartTs())
            .setRecoverableFromTs(ts)
            .setLastBackup(ScheduledBackup.newBuilder().setPath("full").setBackupTs(ts));
    return report(run, BackupRunReport.newBuilder().setProgress(progress).setFinished(true));
  }

  /// Lets time pass with a leader, and with a log that keeps up.
  private void pass(Duration time) {
    var step = Duration.ofMinutes(30);
    for (var left = time; left.isPositive(); left = left.minus(step)) {
      clock.advance(left.compareTo(step) < 0 ? left : step);
      schedules.tick();
    }
    logTasks
        .task()
        .ifPresent(task ->
            logTasks.heartbeat(
                LogTaskHeartbeatRequest.newBuilder()
                    .setTaskStartTs(task.getStartTs())
                    .addCheckpoints(LogRangeCheckpoint.newBuilder().setTs(timestamp()))
                    .build()));
  }

  private String state() {
    return schedules.status().toJson().path("state").asText();
  }

  @Test
  void theLeadersTimerGoesOnWhenASampleIsDueWhileTheLeaseHasLapsed() {
    var timer = new ManualLoop(clock);
    new RepeatingTask(Duration.ofSeconds(1), schedules::tick).startOn(timer);
    hasLease = false;
    timer.runReady();
    assertThat(meta.get(MetaKeys.BACKUP_SCHEDULE_AGES)).isNull();

    hasLease = true;
    timer.advance(Duration.ofSeconds(1));
    assertThat(meta.get(MetaKeys.BACKUP_SCHEDULE_AGES)).isNotNull();
  }

  @Test
  void theFirstBackupIsDueAtOnceAndTheNextAfterAnIntervalOrOnRequest() {
    assertThat(state()).isEqualTo("pending");
    assertThat(succeed(grant(1))).isTrue();
    pass(DAY.minusSeconds(1));
    assertThat(state()).isEqualTo("ok");
    assertThat(schedules.status().recoverable()).isGreaterThan(Duration.ofHours(23));
    assertThat(grant(1)).isZero();

    pass(Duration.ofSeconds(1));
    assertThat(succeed(grant(1))).isTrue();
    assertThat(grant(1)).isZero();

    schedules.requestBackup();
    assertThat(send(1, 0).getGrant().getBackupDue()).isTrue();
  }

  @Test
  void aRunKeepsItsLeaseThroughAFailoverAndLosesItBySilence() {
    long first = grant(1);
    clock.advance(Duration.ofMinutes(5));
    failOver();
    assertThat(grant(2)).isZero();
    assertThat(send(1, first).getLeaseMs()).isPositive();

    clock.advance(BackupSchedules.LEASE);
    long second = grant(2);

    assertThat(succeed(first)).isFalse();
    assertThat(succeed(second)).isTrue();
  }

  @Test
  void aChangeCancelsTheRunAndTheNextWaitsUntilThatHasEnded() {
    long run = grant(1);
    schedules.set(daily().build());
    assertThat(send(1, run).getLeaseMs()).isPositive();

    schedules.remove("", false);
    schedules.set(daily().setRateLimit(4096).build());

    assertThat(send(1, run).getLeaseMs()).isZero();
    assertThat(grant(2)).isZero();
    assertThat(send(1, 0).getGrant().getSchedule().getRateLimit()).isEqualTo(4096);
  }

  @Test
  void aFailureShowsUntilARunSucceedsAndIsRetriedWithBackoff() {
    for (int minutes : List.of(1, 2, 4)) {
      report(grant(1), BackupRunReport.newBuilder().setFinished(true).setError("no space"));
      failOver();
      assertThat(schedules.status().toJson().path("problems").toString()).contains("no space");
      pass(Duration.ofMinutes(minutes).minusSeconds(1));
      assertThat(grant(1)).isZero();
      pass(Duration.ofSeconds(1));
    }

    succeed(grant(1));

    assertThat(state()).isEqualTo("ok");
    assertThat(schedules.status().record().getFailures()).isEqualTo(3);
  }

  @Test
  void aRepeatedReportCountsItsIncidentsOnce() {
    long run = grant(1);
    report(run, BackupRunReport.newBuilder().addIncidents("one"));
    report(run, BackupRunReport.newBuilder().addIncidents("one").addIncidents("two"));

    assertThat(schedules.status().record().getFailures()).isEqualTo(2);
    assertThat(state()).isEqualTo("pending");
  }

  @Test
  void aBackupIsOverdueAlsoIfNoStoreRunsTheSchedule() {
    succeed(grant(1));
    pass(DAY.plusMinutes(6));

    assertThat(state()).isEqualTo("overdue");
    assertThat(schedules.status().toJson().toString()).contains("no store runs the schedule");
  }

  @Test
  void aFailedOrStoppedLogIsAFailureAndMakesARunDueButAPausedOneDoesNot() {
    succeed(grant(1));
    long task = logTasks.task().orElseThrow().getStartTs();
    logTasks.pause(task);
    assertThat(state()).isEqualTo("failing");
    assertThat(grant(1)).isZero();

    logTasks.heartbeat(
        LogTaskHeartbeatRequest.newBuilder().setTaskStartTs(task).setFatal(true).build());
    var repair = send(1, 0).getGrant();
    assertThat(repair.getBackupDue()).isFalse();
    assertThat(succeed(repair.getRunId())).isTrue();

    logTasks.stop(task);
    assertThat(state()).isEqualTo("failing");
    assertThat(grant(1)).isPositive();
  }

  @Test
  void aRemovalStopsOnlyTheSchedulesOwnLogAndSparesAnotherOwner() {
    succeed(grant(1));
    schedules.remove("topology", false);
    assertThat(schedules.status().exists()).isTrue();
    schedules.remove("command", false);
    assertThat(logTasks.task()).isEmpty();
    assertThat(meta.get(MetaKeys.BACKUP_SCHEDULE_URL)).isNull();

    startLog("/elsewhere");
    assertThatThrownBy(() -> schedules.set(daily().setKeyFile("/key").build()))
        .hasMessageContaining("another key file");
    schedules.set(daily().build());
    succeed(grant(1));
    schedules.remove("", false);
    assertThat(logTasks.task()).isPresent();
  }

  @Test
  void aLogThatTheRunStartsJustAfterTheRemovalIsStopped() {
    var progress = BackupScheduleProgress.newBuilder().setOwnLogLocation(LOG);
    report(grant(1), BackupRunReport.newBuilder().setProgress(progress));
    schedules.remove("", false);
    startLog(LOG);

    schedules.tick();

    assertThat(logTasks.task()).isEmpty();
  }

  @Test
  void onlyAVerifiedStoreGetsTheCredentials() {
    var offer = BackupScheduleHeartbeatRequest.newBuilder().setStoreId(1).build();
    assertThat(schedules.heartbeat(offer, false).hasGrant()).isFalse();
    failOver();
    assertThat(send(1, 0).getGrant().getSchedule().getStorageUrl()).isEqualTo(URL);

    assertThat(schedules.status() + "" + schedules.status().toJson()).doesNotContain("hidden");
    assertThat(schedules.describe(ByteString.EMPTY).toString()).doesNotContain("hidden");
    var saved = MetadataFile.capture(meta, 1, PdExtensions.RECOVERY);
    assertThat(saved.get(MetaKeys.BACKUP_SCHEDULE)).isNotNull();
    assertThat(saved.range(KeyRange.ALL, Integer.MAX_VALUE))
        .noneMatch(entry -> new String(entry.value(), StandardCharsets.UTF_8).contains("hidden"));
  }

  @Test
  void aScheduleThatHasLostItsCredentialsSaysSoAndDoesNotRun() {
    meta.apply(new MetaBatch().delete(MetaKeys.BACKUP_SCHEDULE_URL));
    failOver();
    assertThat(schedules.status().toJson().toString()).contains("set the schedule again");
    assertThat(grant(1)).isZero();

    schedules.set(daily().build());
    assertThat(grant(1)).isPositive();
  }

  @Test
  void theHorizonFollowsElapsedTimeAndNeitherAClockJumpNorAStop() {
    long run = grant(1);
    long start = timestamp();
    pass(Duration.ofDays(6));
    assertThat(send(1, run).getHorizonTs()).isZero();

    clock.shiftWallClock(Duration.ofDays(365));
    pass(Duration.ofHours(1));
    assertThat(send(1, run).getHorizonTs()).isZero();

    clock.advance(Duration.ofDays(30));
    failOver();
    pass(Duration.ofHours(1));
    assertThat(send(1, run).getHorizonTs()).isZero();

    pass(Duration.ofDays(3).minusHours(2));
    long expected = start + Timestamps.ofMillis(Duration.ofDays(2).toMillis());
    assertThat(send(1, run).getHorizonTs())
        .isBetween(expected - Timestamps.ofMillis(Duration.ofHours(3).toMillis()), expected);

    schedules.set(daily().setRetentionMs(30 * DAY.toMillis()).build());
    assertThat(send(1, 0).getHorizonTs()).isZero();
  }

  @Test
  void eachRunIsListedWithItsOutcomeAlsoAfterAFailover() {
    report(grant(1), BackupRunReport.newBuilder().setFinished(true).setError("disk full"));
    schedules.requestBackup();
    grant(2);
    clock.advance(BackupSchedules.LEASE);
    succeed(grant(3));
    schedules.requestBackup();
    grant(1);
    schedules.set(daily().setRateLimit(1).build());
    grant(1);
    failOver();

    assertThat(schedules.runs())
        .map(run -> run.getKind() + " " + run.getState() + " " + run.getFailure())
        .containsExactly(
            "scheduled backup FAILED disk full",
            "scheduled backup FAILED store 2 did not finish the run",
            "scheduled backup SUCCEEDED ",
            "scheduled backup CANCELLED ",
            "scheduled backup RUNNING ");
    assertThat(schedules.runs().toString()).doesNotContain("hidden");
  }
}
