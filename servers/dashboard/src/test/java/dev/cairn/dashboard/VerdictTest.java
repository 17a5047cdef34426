package dev.cairn.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.api.tls.PdTls;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreLoad;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.config.HealthConfig;
import dev.cairn.pd.feature.backup.ScheduleStatus;
import dev.cairn.pd.schedule.rule.PlacementRule;
import dev.cairn.pd.schedule.scheduler.SchedulerType;
import dev.cairn.pd.tolerance.FaultTolerance.Survival;
import dev.cairn.rpc.placement.FeedTotals;
import dev.cairn.rpc.tls.Tls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import kvproto.cairnpb.BackupScheduleRecord;
import kvproto.cairnpb.FenceInfo;
import kvproto.cairnpb.FenceSet;
import kvproto.cairnpb.LogTaskStatusResponse;
import org.junit.jupiter.api.Test;

final class VerdictTest {
  private static final String ONE_UNDER_REPLICATED =
      "1 Region with a missing or unreachable replica";

  private final ViewCluster cluster = new ViewCluster();

  @Test
  void aClusterWithoutProblemsIsHealthy() {
    assertThat(cluster.verdict()).containsExactly("healthy");
    assertThat(cluster.overview().capacity())
        .isEqualTo(new OverviewView.Capacity(4000L, 3200L, 400L));
  }

  @Test
  void aDeadFollowerDegradesTheClusterUntilItReturns() {
    cluster.kill(3);
    assertThat(cluster.verdict())
        .containsExactly(
            "degraded",
            ONE_UNDER_REPLICATED,
            "Store 3 is unhealthy: it has sent no heartbeat for 11 s");
    assertThat(cluster.overview().stores()).isEqualTo(new OverviewView.Nodes(4, 3));
    assertThat(cluster.overview().capacity().total()).isEqualTo(3000);

    cluster.silentStores.clear();
    cluster.pass(Duration.ofSeconds(1));
    assertThat(cluster.verdict()).containsExactly("healthy");
  }

  @Test
  void aRegionWhoseLeaderIsOnADeadStoreIsLeaderlessUntilAnotherReports() {
    cluster.kill(1);
    assertThat(cluster.verdict()).startsWith("unavailable", "1 Region without a leader");
    assertThat(cluster.regions("filter=leaderless").regions().getFirst().leaderStore()).isNull();

    cluster.report(10, "", "", 2, 1, 3);
    cluster.pass(Duration.ofSeconds(1));
    assertThat(cluster.verdict()).startsWith("degraded", ONE_UNDER_REPLICATED);
  }

  @Test
  void aClusterIsNotHealthyWhileSomeKeysHaveNoRegion() {
    cluster.report(10, "b", "m", 1, 2, 3);
    cluster.pass(Duration.ofSeconds(1));
    assertThat(cluster.verdict())
        .containsExactly(
            "starting", "PD knows no Region for 2 key ranges; requests for those keys wait");
  }

  @Test
  void aLiveLeaderWithoutAMajorityDoesNotCount() {
    cluster.kill(2, 3);
    assertThat(cluster.verdict())
        .startsWith("unavailable", "1 Region without a majority of live replicas");
  }

  @Test
  void aLearnerDoesNotReplaceAMissingVoter() {
    var peers = new ArrayList<>(ViewCluster.voters(10, 1, 2));
    peers.add(new Peer(99, 3, Peer.Role.LEARNER));
    cluster.report(10, KeyRange.ALL, peers, List.of(), List.of());
    assertThat(cluster.verdict()).containsExactly("degraded", ONE_UNDER_REPLICATED);
  }

  @Test
  void thePlacementRulesSayHowManyReplicasAreNeeded() {
    var learner =
        new PlacementRule(
            new PlacementRule.Id("pd", "extra"),
            new PlacementRule.Priority(1, false),
            new KeyRange(Key.of("m"), Key.EMPTY),
            PlacementRule.Role.LEARNER,
            1,
            List.of(),
            PlacementRule.Location.NONE);
    cluster.report(10, "", "m", 1, 2, 3);
    cluster.report(11, "m", "", 1, 2, 3);
    cluster.driver.withCoordinator(scheduling -> {
      scheduling.rules().update(draft -> draft.put(learner));
      return true;
    });
    assertThat(cluster.regions("filter=under-replicated").regions())
        .map(RegionJson::id)
        .containsExactly("11");
  }

  @Test
  void aPeerThatItsLeaderReportsDownCountsAlthoughItsStoreIsAlive() {
    var peers = ViewCluster.voters(10, 1, 2, 3);
    cluster.report(
        10,
        KeyRange.ALL,
        peers,
        List.of(peers.get(1)),
        List.of(new RegionInfo.DownPeer(peers.get(2), 400)));
    assertThat(cluster.verdict())
        .containsExactly(
            "degraded", ONE_UNDER_REPLICATED, "1 Region with a replica that is catching up");
  }

  @Test
  void aNewLeaderIsStartingUntilItHasHeardFromTheCluster() {
    cluster.failOver();
    assertThat(cluster.verdict())
        .startsWith("starting", "The PD leader has not heard from 1 Region yet")
        .contains("Store 1 has not reported to this PD leader yet");
    assertThat(cluster.overview().capacity().total()).isNull();

    cluster.pass(Duration.ofSeconds(1));
    assertThat(cluster.overview().verdict()).isEqualTo("starting");

    cluster.report(10, "", "", 1, 2, 3);
    cluster.pass(Duration.ofSeconds(1));
    assertThat(cluster.verdict()).containsExactly("healthy");
  }

  @Test
  void aRegionThatNeverReportsToANewLeaderIsLeaderless() {
    cluster.failOver();
    cluster.pass(Duration.ofMinutes(3));
    assertThat(cluster.verdict()).containsExactly("unavailable", "1 Region without a leader");
  }

  @Test
  void aNewLeaderDoesNotCallDeadStoresStarting() {
    cluster.failOver();
    cluster.kill(1, 2, 3, 4);
    assertThat(cluster.verdict())
        .startsWith("unavailable")
        .contains("Store 1 is unhealthy: it has sent no heartbeat for at least 11 s");
  }

  @Test
  void slowAndFullDisksDegradeTheCluster() {
    cluster.stats.put(1L, ViewCluster.disk(800, 100));
    cluster.stats.put(2L, ViewCluster.disk(10, 1));
    cluster.pass(Duration.ZERO);
    assertThat(cluster.verdict())
        .containsExactly(
            "degraded",
            "Store 1 is suspect: its disk is slow (slow score 100)",
            "Store 2 is suspect: it is low on disk space");
  }

  @Test
  void failingReadinessChecksDegradeTheCluster() {
    cluster.readiness.put("pd:2379", failing(NodeReadiness.WARN, "heap", "full"));
    cluster.readiness.put(
        "store2:20180", failing(NodeReadiness.FAIL, "raft-log", "cannot write ‹k1›"));
    assertThat(cluster.verdict())
        .containsExactly(
            "degraded",
            "PD member pd fails a check (heap: full)",
            "Store 2 is suspect: it is not ready (raft-log: cannot write k1)");
    assertThat(cluster.views.overview().answer(ViewCluster.redacted("")).toString())
        .contains("raft-log")
        .doesNotContain("k1");
  }

  @Test
  void redactionHidesAKeyThatANodeDidNotMark() {
    cluster.readiness.put("store2:20180", failing(NodeReadiness.FAIL, "engine", "bad key k1"));
    assertThat(cluster.views.overview().answer(ViewCluster.redacted("")).toString())
        .contains("engine")
        .doesNotContain("k1");
    assertThat(cluster.views.topology().answer(ViewCluster.redacted("")).toString())
        .doesNotContain("k1");
  }

  @Test
  void aBriefOrAdvisoryFailureIsMentionedButDoesNotDegradeTheCluster() {
    cluster.readiness.put("pd:2379", reported("clock", "advisory", 3_600_000));
    cluster.readiness.put("store2:20180", reported("raft-apply", "full", 1000));
    assertThat(cluster.verdict())
        .containsExactly(
            "healthy",
            "PD member pd fails a check (clock: why)",
            "Store 2 fails a check (raft-apply: why)");

    cluster.readiness.put("store2:20180", reported("raft-apply", "full", 10_000));
    cluster.pass(Duration.ofSeconds(3));
    assertThat(cluster.verdict())
        .startsWith("degraded", "Store 2 is suspect: it fails a check (raft-apply: why)");
  }

  @Test
  void aNewLeaderThatHasJustHeardFromTheRegionsIsNotDegraded() {
    cluster.readiness.put("pd:2379", reported("regions", "full", 50_000));
    assertThat(cluster.overview().verdict()).isEqualTo("healthy");
  }

  /// A ready node's report with one check that has failed for that long.
  private NodeReadiness reported(String check, String level, long millis) {
    var report =
        """
        {"ready": true, "subsystems": {"any": {"%s": {"ready": false, "counts": false,
          "level": "%s", "since_unix_ms": 5, "last_look_unix_ms": %d, "message": "why",
          "details": {"regions": 103, "late": 103}}}}}
        """
            .formatted(check, level, 5 + millis);
    return new ReadinessClient(new PdTls(Tls.NONE, null, SystemEnv.create().loops()), cluster.clock)
        .parse(AggregatedHttpResponse.of(HttpStatus.OK, MediaType.JSON, report));
  }

  @Test
  void anUnreachableStatusPortIsMentionedButIsNoFailure() {
    cluster.readiness.put("store2:20180", NodeReadiness.unknown("refused"));
    assertThat(cluster.verdict())
        .containsExactly("healthy", "The readiness of 1 store is unknown. Store 2: refused");
  }

  @Test
  void anEvictedStoreIsMentioned() {
    cluster.driver.withCoordinator(scheduling -> {
      scheduling.schedulers().addStore(SchedulerType.EVICT_LEADER.text(), 2);
      return true;
    });
    assertThat(cluster.verdict())
        .containsExactly("healthy", "Store 2 gets no leaders: requested by an administrator");
  }

  @Test
  void aRemovedStoreIsListedButNotJudged() {
    cluster.driver.takeOffline(4, true);
    cluster.driver.tick();
    cluster.kill(4);
    assertThat(cluster.views.topology().answer(ViewCluster.request("")).stores().getLast().state())
        .isEqualTo("Tombstone");
    assertThat(cluster.verdict()).containsExactly("healthy");
  }

  @Test
  void manyFailedStoresAreCounted() {
    LongStream.rangeClosed(5, 12).forEach(cluster::join);
    cluster.kill(5, 6, 7, 8, 9, 10, 11, 12);
    assertThat(cluster.verdict()).hasSize(7).endsWith("And 3 more");
  }

  private static NodeReadiness failing(String status, String check, String detail) {
    return new NodeReadiness(
        !status.equals(NodeReadiness.FAIL),
        null,
        1L,
        List.of(new NodeReadiness.Check(check, status, detail, /* degrades= */ true)),
        0);
  }

  @Test
  void aBusyMachineDoesNotMakeItsStoreUnhealthy() {
    var health = cluster.driver.inspect(scheduling -> scheduling.health());
    for (long now : List.of(1L, 600_001L)) {
      health.recordChecks(
          Set.of(1L), Set.of(1L), Map.of(1L, new StoreLoad(100, 0, 0)), HealthConfig.DEFAULT, now);
    }
    assertThat(cluster.verdict())
        .containsExactly(
            "healthy", "Store 1 is healthy, but its machine's CPU is at more than 95 %, for 600 s");
  }

  @Test
  void aSingleRequestWaitsForTheReadinessOfStoresThatAnswerSlowly() {
    cluster.readinessExecutor = CompletableFuture.delayedExecutor(600, TimeUnit.MILLISECONDS);
    assertThat(cluster.verdict()).containsExactly("healthy");
  }

  @Test
  void aStoreThatPdAvoidsForItsBusyMachineIsHealthy() {
    var health = cluster.driver.inspect(scheduling -> scheduling.health());
    var stores = Set.of(1L, 2L, 3L);
    for (long now : List.of(1L, 600_001L)) {
      health.recordChecks(
          stores, stores, Map.of(1L, new StoreLoad(100, 0, 0)), HealthConfig.DEFAULT, now);
    }
    assertThat(cluster.verdict())
        .containsExactly(
            "healthy",
            "Store 1 is healthy, but its machine's CPU is at more than 95 %, for 600 s, so PD gives it no more leaders or replicas");
  }

  @Test
  void aLossThatIsNotSurvivedDoesNotChangeTheVerdict() {
    var overview = cluster.overview();
    assertThat(overview.faultTolerance().store().survives()).isEqualTo(Survival.YES);
    assertThat(overview.faultTolerance().host().survives()).isEqualTo(Survival.NO);
    assertThat(overview.verdict()).isEqualTo("healthy");
  }

  @Test
  void aStoreIsShownWithItsName() {
    var name = List.of(new StoreMeta.Label("name", "s3"));
    cluster.driver.withCluster(raft -> raft.stores().setLabels(3, name, /* replace= */ false));
    cluster.kill(3);
    assertThat(cluster.verdict())
        .contains("Store 3 (s3) is unhealthy: it has sent no heartbeat for 11 s");
  }

  /// A daily schedule whose backup was verified an hour ago, after a failed run.
  private BackupScheduleRecord.Builder schedule() {
    long hourAgo = Timestamps.ofMillis(cluster.clock.wallMillis() - Duration.ofHours(1).toMillis());
    var stored =
        BackupScheduleRecord.newBuilder()
            .setFailures(1)
            .setFailureTs(hourAgo)
            .setFailure("cannot read ‹k1›");
    stored
        .getScheduleBuilder()
        .setStorageUrl("local:///backups")
        .setIntervalMs(Duration.ofDays(1).toMillis());
    stored.getProgressBuilder().getLastBackupBuilder().setBackupTs(hourAgo);
    // The first run is about to start the log, so its absence is no problem.
    return stored.setChanged(true);
  }

  private void show(BackupScheduleRecord.Builder stored) {
    cluster.backupSchedule =
        new ScheduleStatus(
                stored.build(),
                /* lacksCredentials= */ false,
                /* isLeased= */ false,
                LogTaskStatusResponse.getDefaultInstance(),
                cluster.clock.wallMillis())
            .toJson();
  }

  @Test
  void aFailingBackupScheduleDegradesTheClusterAndAPastFailureIsMentioned() {
    show(schedule().setFailedRuns(1));
    assertThat(cluster.verdict())
        .containsExactly("degraded", "Backup schedule: the last run failed: cannot read k1");
    assertThat(cluster.views.overview().answer(ViewCluster.redacted("")).toString())
        .doesNotContain("k1");

    show(schedule());
    assertThat(cluster.verdict())
        .containsExactly(
            "healthy", "The backup schedule works, but had a failure 60 min ago: cannot read k1");
    assertThat(cluster.overview().backupSchedule().lastBackup().ageMillis()).isEqualTo(3_600_000);
  }

  @Test
  void anOverdueBackupDegradesTheCluster() {
    var stored = schedule();
    stored.getScheduleBuilder().setIntervalMs(Duration.ofMinutes(10).toMillis());
    show(stored);
    assertThat(cluster.verdict())
        .hasSize(2)
        .startsWith("degraded")
        .last()
        .asString()
        .contains("has been due since");
  }

  @Test
  void aStoreThatKnowsNoLeadersDegradesTheClusterAtOnce() {
    assertThat(cluster.verdict()).containsExactly("healthy");
    cluster.readiness.put("store2:20180", reported("raft-leaders", "full", 0));
    cluster.pass(Duration.ofSeconds(3));

    assertThat(cluster.verdict())
        .containsExactly("degraded", "Store 2 fails a check (raft-leaders: why)");
    assertThat(cluster.overview().leaderlessOnAStore()).isEqualTo(103);

    cluster.readiness.put("store3:20180", new NodeReadiness(null, "refused", 1L, List.of(), 0));
    cluster.pass(Duration.ofSeconds(3));
    assertThat(cluster.verdict())
        .contains("Store 3 is suspect: it does not answer at its status address (refused)");
  }

  @Test
  void noStoreIsCreditedWithARegionThatHasNoLeader() {
    cluster.report(10, "", "m", 1, 2, 3);
    cluster.report(11, "m", "", 2, 1, 3);
    assertThat(leaders()).containsExactly(1, 1, 0, 0);

    cluster.kill(2, 3);
    assertThat(leaders()).containsOnly(0);
  }

  private List<Integer> leaders() {
    return cluster.views.topology().answer(ViewCluster.request("")).stores().stream()
        .map(StoreJson::leaders)
        .toList();
  }

  @Test
  void aFencedClusterIsNotHealthyAndItsFenceHidesNoFault() {
    cluster.gc.keyspaces().create("shop", Map.of());
    cluster.fences =
        FenceSet.newBuilder()
            .addFences(FenceInfo.newBuilder().setReason(FenceInfo.Reason.STANDBY).setKeyspaceId(1))
            .build();
    assertThat(cluster.verdict())
        .containsExactly(
            "fenced",
            "Keyspace shop refuses writes (standby), until 'cairn replicate --cut-over' makes it the primary");

    cluster.fences =
        FenceSet.newBuilder()
            .addFences(FenceInfo.newBuilder().setReason(FenceInfo.Reason.CUT_OVER).setLastTs(1))
            .build();
    cluster.kill(3);
    assertThat(cluster.verdict())
        .startsWith(
            "degraded",
            "The cluster refuses writes (cut-over), and also reads; its clients must use the new primary");
  }

  @Test
  void aNetworkErrorIsShownWithoutTheSystemCall() {
    var error = "finishConnect(..) failed with error(-111): Connection refused";
    cluster.readiness.put("store2:20180", failing(NodeReadiness.FAIL, "pd", error));
    assertThat(cluster.verdict())
        .contains("Store 2 is suspect: it is not ready (pd: Connection refused)");
  }

  @Test
  void aStandbyThatFallsBehindDegradesItsPrimary() {
    cluster.gc.update(
        cluster.gc.scopeOf(0),
        points ->
            points.setBarrier(FeedTotals.REPLICATION_PREFIX + "7", cluster.timestamp(), 3600));
    cluster.pass(Duration.ZERO);
    assertThat(cluster.verdict()).containsExactly("healthy");

    cluster.pass(Duration.ofMinutes(2));
    assertThat(cluster.verdict()).containsExactly("degraded", "Standby 7 is 2 min behind");
  }
}
