package dev.cairn.pd.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import dev.cairn.pd.service.safepoint.GcBarrier;
import dev.cairn.pd.service.safepoint.GcScope;
import dev.cairn.pd.service.safepoint.GcStateManager;
import dev.cairn.pd.service.safepoint.MapGcEtcd;
import java.time.Duration;
import java.util.Map;
import kvproto.cairnpb.LogRangeCheckpoint;
import kvproto.cairnpb.LogStoreStatus;
import kvproto.cairnpb.LogTaskHeartbeatRequest;
import kvproto.cairnpb.LogTaskInfo;
import kvproto.cairnpb.StartLogTaskRequest;
import org.junit.jupiter.api.Test;

final class LogBackupTasksTest {
  private static final long START = 100;
  private static final long NOW = 1000;
  private static final String URL = "s3://id:secret@bucket/log?secret-access-key=secret";

  private final ManualClock clock = new ManualClock();
  private final MapMetaStore meta = new MapMetaStore();
  private GcStateManager gc = openGc();
  private LogBackupTasks tasks = new LogBackupTasks(meta, clock, gc, () -> NOW);

  private GcStateManager openGc() {
    var keyspaces = new KeyspaceManager(meta, clock);
    return new GcStateManager(meta, clock, keyspaces, () -> FormatLevel.SUPPORTED, new MapGcEtcd());
  }

  private void failOver() {
    gc = openGc();
    tasks = new LogBackupTasks(meta, clock, gc, () -> NOW);
  }

  private static StartLogTaskRequest.Builder request() {
    return StartLogTaskRequest.newBuilder().setName("log").setStorageUrl(URL).setStartTs(START);
  }

  private static LogTaskHeartbeatRequest.Builder report(long store) {
    return LogTaskHeartbeatRequest.newBuilder().setStoreId(store).setTaskStartTs(START);
  }

  private static LogTaskHeartbeatRequest.Builder flushed(
      long store, String from, String to, long ts) {
    return report(store)
        .addCheckpoints(
            LogRangeCheckpoint.newBuilder()
                .setStartKey(ByteString.copyFromUtf8(from))
                .setEndKey(ByteString.copyFromUtf8(to))
                .setTs(ts));
  }

  private LogTaskInfo send(LogTaskHeartbeatRequest.Builder report) {
    return tasks.heartbeat(report.build()).orElseThrow();
  }

  /// Advances GC as far as it can go.
  private long collect(GcScope scope) {
    return gc.update(scope, points -> points.finishClientRound(points.requestGcSafePoint(NOW)));
  }

  @Test
  void aTaskStartsAtAFreshTimestampWithTheDefaultInterval() {
    tasks.start(request().clearStartTs().build());
    var task = tasks.task().orElseThrow();
    assertThat(task.getStartTs()).isEqualTo(NOW);
    assertThat(task.getCheckpoint()).isEqualTo(NOW);
    assertThat(task.getFlushIntervalMs()).isEqualTo(30_000);
  }

  @Test
  void aFlushThatDoesNotAdvanceItsStoreIsReportedOnce() {
    tasks.start(request().build());
    send(flushed(1, "", "", 200));
    send(flushed(1, "", "", 300));
    send(report(1));
    assertThat(tasks.takeHeldFlush()).isFalse();
    send(flushed(1, "", "", 300));
    assertThat(tasks.takeHeldFlush()).isTrue();
    assertThat(tasks.takeHeldFlush()).isFalse();
  }

  @Test
  void anInvalidStartLeavesNoTaskAndNoBarrier() {
    gc.update(
        GcScope.CLUSTER, points -> points.finishClientRound(points.requestGcSafePoint(START - 10)));
    Map.of(
            "task name", request().setName("a b"),
            "storage URL", request().clearStorageUrl(),
            "flush interval", request().setFlushIntervalMs(999),
            "in the future", request().setStartTs(NOW + 1),
            "GC has passed", request().setStartTs(START - 11))
        .forEach((cause, request) ->
            assertThatThrownBy(() -> tasks.start(request.build())).hasMessageContaining(cause));
    assertThat(tasks.task()).isEmpty();
    assertThat(gc.globalBarriers()).isEmpty();
  }

  @Test
  void aStartCanBeRepeatedButASecondTaskIsRefused() {
    tasks.start(request().build());
    send(flushed(1, "", "", 200));
    tasks.start(request().build());
    assertThatThrownBy(() -> tasks.start(request().setStartTs(300).build()))
        .hasMessageContaining("already has the log backup task 'log'");
    assertThatThrownBy(() -> tasks.stop(300)).hasMessageContaining("no log backup task");
    assertThat(tasks.task().orElseThrow().getCheckpoint()).isEqualTo(200);
  }

  @Test
  void theCheckpointIsTheLowestOfTheHighestReportsOfEachKey() {
    tasks.start(request().build());
    assertThat(send(flushed(1, "", "m", 300)).getCheckpoint()).isEqualTo(START);
    assertThat(send(flushed(2, "n", "", 400)).getCheckpoint()).isEqualTo(START);
    assertThat(send(flushed(3, "m", "n", 350)).getCheckpoint()).isEqualTo(300);
    assertThat(send(flushed(3, "", "", 150)).getCheckpoint()).isEqualTo(300);
    assertThat(send(flushed(2, "", "m", 500)).getCheckpoint()).isEqualTo(350);
  }

  @Test
  void aReportAboutAnotherTaskIsIgnored() {
    tasks.start(request().build());
    var task =
        send(flushed(1, "", "", 300).setTaskStartTs(START - 1).setError("old").setFatal(true));
    assertThat(task.getCheckpoint()).isEqualTo(START);
    assertThat(task.getPaused()).isFalse();
    assertThat(tasks.status().getStoresList()).isEmpty();
  }

  @Test
  void aCheckpointThatWasNotStoredIsNotHandedOut() {
    tasks.start(request().build());
    meta.breakDisk(true);
    assertThatThrownBy(() -> send(flushed(1, "", "", 300))).isInstanceOf(CairnException.class);
    assertThat(send(report(2)).getCheckpoint()).isEqualTo(START);
  }

  @Test
  void heartbeatsAndTicksWithoutProgressWriteNothing() {
    int idle = meta.writes();
    assertThat(tasks.heartbeat(report(1).build())).isEmpty();
    tasks.tick();
    assertThat(meta.writes()).isEqualTo(idle);
    tasks.start(request().build());
    int running = meta.writes();
    send(report(1));
    send(flushed(1, "", "m", 300));
    tasks.tick();
    assertThat(meta.writes()).isEqualTo(running);
  }

  @Test
  void gcIsHeldAtTheCheckpointInEveryScopeUntilTheTaskStops() {
    tasks.start(request().build());
    var config = Map.of("gc_management_type", "keyspace_level");
    var keyspace = gc.ownScopeOf(gc.keyspaces().create("shop", config).getId());
    assertThat(collect(GcScope.CLUSTER)).isEqualTo(START);
    assertThat(collect(keyspace)).isEqualTo(START);
    send(flushed(1, "", "", 300));
    tasks.pause(START);
    clock.advance(Duration.ofDays(400));
    assertThat(collect(GcScope.CLUSTER)).isEqualTo(300);
    assertThat(collect(keyspace)).isEqualTo(300);
    tasks.stop(START);
    assertThat(collect(GcScope.CLUSTER)).isEqualTo(NOW);
    assertThat(collect(keyspace)).isEqualTo(NOW);
  }

  @Test
  void aFailoverKeepsTheTaskAndTheBarrier() {
    tasks.start(request().setKeyFile("/key").build());
    send(flushed(1, "", "", 300));
    var before = send(report(1).setError("no header").setFatal(true));
    failOver();
    assertThat(collect(GcScope.CLUSTER)).isEqualTo(300);
    assertThat(send(report(1))).isEqualTo(before);
    tasks.stop(START);
    failOver();
    assertThat(tasks.task()).isEmpty();
  }

  @Test
  void theBarrierOfAnInterruptedStartOrStopIsRemoved() {
    gc.setGlobalBarrier(GcStateManager.LOG_BACKUP, START, GcBarrier.FOREVER);
    failOver();
    tasks.tick();
    assertThat(collect(GcScope.CLUSTER)).isEqualTo(NOW);
  }

  @Test
  void aDeletedBarrierIsRestoredOrElseTheTaskFails() {
    tasks.start(request().build());
    gc.deleteGlobalBarrier(GcStateManager.LOG_BACKUP);
    tasks.tick();
    assertThat(collect(GcScope.CLUSTER)).isEqualTo(START);
    gc.deleteGlobalBarrier(GcStateManager.LOG_BACKUP);
    collect(GcScope.CLUSTER);
    tasks.tick();
    assertThat(send(report(1)).getError()).contains("GC has passed its checkpoint");
    assertThatThrownBy(() -> tasks.resume(START)).hasMessageContaining("start a new one");
  }

  @Test
  void onlyAFatalErrorPausesTheTaskAndTheFirstIsKeptUntilItResumes() {
    tasks.start(request().build());
    assertThat(send(report(1).setError("slow")).getPaused()).isFalse();
    send(report(2).setError("no header").setFatal(true));
    var failed = send(report(3).setError("later").setFatal(true));
    assertThat(failed.getPaused()).isTrue();
    assertThat(failed.getError()).isEqualTo("store 2: no header");
    tasks.resume(START);
    var resumed = send(report(1));
    assertThat(resumed.getPaused()).isFalse();
    assertThat(resumed.getError()).isEmpty();
  }

  @Test
  void aPausedTaskIsSentWithoutCredentialsAndOnlyThenTakesNewOnes() {
    tasks.start(request().build());
    var renewed = request().setStorageUrl("s3://bucket/log?secret-access-key=new").build();
    assertThatThrownBy(() -> tasks.start(renewed)).hasMessageContaining("already has");
    tasks.pause(START);
    assertThat(send(report(1)).getStorageUrl()).isEqualTo("s3://bucket/log");
    assertThatThrownBy(() -> tasks.start(request().setStorageUrl("s3://bucket/other").build()))
        .hasMessageContaining("already has");

    tasks.start(renewed);
    failOver();
    tasks.resume(START);

    assertThat(send(report(1)).getStorageUrl()).isEqualTo(renewed.getStorageUrl());
  }

  @Test
  void anyPartOfAUrlThatIsNotKnownToBePublicCountsAsCredentials() {
    Map.of(
            "/backup/a=b", false,
            "local:///backup/a?b", false,
            "s3://bucket/log", false,
            "s3://bucket/log?endpoint=http://s3:9000&region=r&force-path-style=true", false,
            "s3://bucket/log?region=r&session-token=secret", true,
            "s3://bucket/log?endpoint=http://id:secret@s3", true,
            "s3://bucket/log&secret-access-key=secret", true,
            "s3:/bucket/log?secret-access-key=secret", true,
            "s3://id:secret@bucket/log", true)
        .forEach((url, isSecret) -> {
          var task = LogTaskInfo.newBuilder().setStorageUrl(url).build();
          assertThat(LogBackupTasks.hasCredentials(task)).as(url).isEqualTo(isSecret);
          assertThat(TaskDefinitions.withoutCredentials(task).getStorageUrl())
              .doesNotContain("secret");
          assertThat(TaskDefinitions.redact(task).getStorageUrl()).doesNotContain("secret");
        });
  }

  @Test
  void theStatusHasEachStoresLastReportAndNoCredentials() {
    tasks.start(request().build());
    send(flushed(1, "", "m", 300));
    assertThat(send(report(1).setError("slow")).getStorageUrl()).isEqualTo(URL);
    clock.advance(Duration.ofSeconds(3));
    assertThat(tasks.status().getTask().getStorageUrl()).isEqualTo("s3://bucket/log");
    assertThat(tasks.status().getStoresList())
        .containsExactly(
            LogStoreStatus.newBuilder()
                .setStoreId(1)
                .setCheckpoint(300)
                .setReportAgeMs(3000)
                .setError("slow")
                .build());
  }
}
