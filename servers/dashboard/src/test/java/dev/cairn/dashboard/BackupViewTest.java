package dev.cairn.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.net.pdapi.BackupScheduleResponse;
import dev.cairn.pd.service.safepoint.GcBarrier;
import dev.cairn.pd.service.safepoint.GcScope;
import dev.cairn.pd.service.safepoint.GcStateManager;
import java.time.Duration;
import java.util.List;
import kvproto.cairnpb.LogRangeCheckpoint;
import kvproto.cairnpb.LogTaskHeartbeatRequest;
import kvproto.cairnpb.StartLogTaskRequest;
import org.junit.jupiter.api.Test;

final class BackupViewTest {
  private final ViewCluster cluster = new ViewCluster();

  private BackupView.Backup backup() {
    return cluster.views.backup().answer(ViewCluster.request(""));
  }

  private LogTaskHeartbeatRequest.Builder startTask() {
    long start = cluster.timestamp();
    cluster.logTasks.start(
        StartLogTaskRequest.newBuilder()
            .setName("log")
            .setStorageUrl("s3://id:secret@bucket/log?secret-access-key=secret")
            .setStartTs(start)
            .build());
    return LogTaskHeartbeatRequest.newBuilder().setStoreId(1).setTaskStartTs(start);
  }

  @Test
  void aLogTaskCoversTheTimeUpToItsCheckpointAndShowsNoCredentials() {
    long start = cluster.clock.wallMillis();
    var report = startTask();
    assertThat(backup().logTasks().getFirst().window()).isNull();

    cluster.pass(Duration.ofSeconds(30));
    var allKeys = LogRangeCheckpoint.newBuilder().setTs(cluster.timestamp());
    cluster.logTasks.heartbeat(report.addCheckpoints(allKeys).build());
    cluster.pass(Duration.ofSeconds(5));

    var task = backup().logTasks().getFirst();
    assertThat(task.state()).isEqualTo("running");
    assertThat(task.window().from()).isEqualTo(start);
    assertThat(task.window().to()).isEqualTo(start + 30_000);
    assertThat(task.stores())
        .containsExactly(new BackupView.LogStore("1", start + 30_000, 5000L, null));
    assertThat(backup().toString()).contains("bucket/log").doesNotContain("secret");
    assertThat(cluster.verdict()).containsExactly("healthy");
  }

  @Test
  void aLaggingLogTaskDegradesTheClusterAndHoldsGc() {
    startTask();
    cluster.pass(Duration.ofMinutes(20));
    assertThat(cluster.verdict())
        .containsExactly("degraded", "Log backup task log is running and 20 min behind");
    assertThat(backup().gc().getFirst().heldBy()).isEqualTo(GcStateManager.LOG_BACKUP);
  }

  @Test
  void aFailedLogTaskDegradesTheCluster() {
    cluster.logTasks.heartbeat(startTask().setFatal(true).setError("no bucket").build());
    assertThat(cluster.verdict())
        .containsExactly("degraded", "Log backup task log has failed: store 1: no bucket");
  }

  @Test
  void redactionHidesAStoresErrorBecauseItMayQuoteAKey() {
    cluster.logTasks.heartbeat(startTask().setFatal(true).setError("cannot scan [k1, k2)").build());
    var redacted = cluster.views.backup().answer(ViewCluster.redacted(""));
    assertThat(redacted.logTasks().getFirst().state()).isEqualTo("failed");
    assertThat(redacted.toString()).doesNotContain("k1");
    assertThat(cluster.views.overview().answer(ViewCluster.redacted("")).toString())
        .contains("has failed")
        .doesNotContain("k1");
  }

  @Test
  void aFullBackupIsKnownByItsBarrier() {
    long start = cluster.clock.wallMillis();
    cluster.gc.setGlobalBarrier("full-backup-7", cluster.timestamp(), 1800);
    cluster.gc.setGlobalBarrier("export", cluster.timestamp(), GcBarrier.FOREVER);
    cluster.pass(Duration.ZERO);

    var running = backup().fullBackups();
    assertThat(running).map(BackupView.FullBackup::name).containsExactly("full-backup-7");
    assertThat(running.getFirst().expiresAt()).isBetween(start + 1_799_000, start + 1_801_000);
    assertThat(backup().gc().getFirst().barriers())
        .contains(new GcJson.Barrier("export", start, null));
    assertThat(backup().gc().getFirst().heldBy()).isNull();
  }

  @Test
  void aForgottenBarrierStallsGcAlsoForANewLeader() {
    cluster.gc.setGlobalBarrier("export", cluster.timestamp(), GcBarrier.FOREVER);
    cluster.pass(Duration.ofHours(2));
    cluster.failOver();
    cluster.report(10, "", "", 1, 2, 3);
    cluster.pass(Duration.ZERO);
    assertThat(cluster.verdict())
        .containsExactly(
            "degraded", "The GC safe point (cluster) is stalled: it is held by export");
  }

  @Test
  void gcIsStalledOnlyWhileItsRoundsDoNotFinish() {
    cluster.pass(Duration.ofHours(2));
    assertThat(cluster.verdict())
        .containsExactly("degraded", "The GC safe point (cluster) is stalled; see PD's log");

    for (int round = 0; round < 2; round++) {
      long resolved = cluster.timestamp();
      cluster.pass(Duration.ofMinutes(10));
      cluster.gc.update(GcScope.CLUSTER, points -> points.finishGcRound(resolved));
    }
    assertThat(backup().gc().getFirst().safePointTime()).isNotNull();
    assertThat(cluster.verdict()).containsExactly("healthy");
  }

  @Test
  void aTaskIsFailingWhileAStoreCannotFlush() {
    var report = startTask();
    cluster.logTasks.heartbeat(report.setError("S3 is down").build());
    assertThat(cluster.verdict())
        .containsExactly("degraded", "Log backup task log is failing on 1 store: S3 is down");
    cluster.logTasks.heartbeat(report.clearError().build());
    assertThat(cluster.verdict()).containsExactly("healthy");
  }

  @Test
  void aTaskIsStalledWhileAStoreCannotAdvanceItsCheckpoint() {
    cluster.logTasks.heartbeat(startTask().setBlocker("region 2 is in a flashback").build());
    assertThat(cluster.verdict())
        .containsExactly(
            "degraded", "Log backup task log is stalled on 1 store: region 2 is in a flashback");
  }

  @Test
  void theRecoverableWindowHasItsGapsOfRawData() {
    var gap = new BackupScheduleResponse.Gap("1970-01-01T00:00:02Z", "1970-01-01T00:00:03Z");
    var window =
        new BackupScheduleResponse.Window(
            "1970-01-01T00:00:01Z", "1970-01-01T00:00:04Z", List.of(gap));
    assertThat(ScheduleJson.Window.of(window))
        .isEqualTo(new ScheduleJson.Window(1000, 4000, List.of(new ScheduleJson.Gap(2000, 3000))));
  }
}
