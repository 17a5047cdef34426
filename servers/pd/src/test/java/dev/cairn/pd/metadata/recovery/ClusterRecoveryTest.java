package dev.cairn.pd.metadata.recovery;

import static dev.cairn.pd.metadata.recovery.SurveyBuilder.CLUSTER;
import static dev.cairn.pd.metadata.recovery.SurveyBuilder.region;
import static dev.cairn.pd.metadata.recovery.SurveyBuilder.whole;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.net.access.BlockFile;
import dev.cairn.net.recovery.RecoveryApi.Poll;
import dev.cairn.net.recovery.RecoveryRequest;
import dev.cairn.net.recovery.RecoveryStatus;
import dev.cairn.net.recovery.RecoveryStatus.Phase;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.feature.backup.BackupHistory;
import dev.cairn.pd.feature.backup.LogBackupTasks;
import dev.cairn.pd.metadata.format.StoredFormatLevels;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import dev.cairn.pd.service.safepoint.GcBarrier;
import dev.cairn.pd.service.safepoint.GcScope;
import dev.cairn.pd.service.safepoint.GcStateManager;
import dev.cairn.rpc.placement.ClientBlocks;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kvproto.cairnpb.LogTaskInfo;
import kvproto.cairnpb.StartLogTaskRequest;
import kvproto.keyspacepb.KeyspaceMeta;
import kvproto.keyspacepb.KeyspaceState;
import org.junit.jupiter.api.Test;

final class ClusterRecoveryTest {
  private static final RecoveryRequest PLAIN = request(false, 0, Set.of());
  private static final RecoveryRequest FROM_OLD_MEMBER = request(true, 0, Set.of());
  private static final long HUGE_ID = 1L << 52;

  private final RecoveringPd pd = new RecoveringPd();

  private static RecoveryRequest request(boolean fromOldMember, long cluster, Set<Long> gone) {
    return new RecoveryRequest(fromOldMember, cluster, 0, 0, gone, Map.of(), false, false);
  }

  private static SurveyBuilder onlyStore() {
    return new SurveyBuilder(1, whole(1, 1));
  }

  private long timestampIn(Duration time) {
    return (pd.clock.wallMillis() + time.toMillis()) << 18;
  }

  private static void assertWaits(RecoveryStatus status, String... texts) {
    assertThat(status.phase()).isEqualTo(Phase.COLLECTING);
    assertThat(String.join("\n", status.obstacles())).contains(texts);
  }

  private static void assertServes(RecoveryStatus status) {
    assertThat(status.phase()).as("%s", status).isEqualTo(Phase.SERVING);
    assertThat(status.cluster()).isEqualTo(CLUSTER);
  }

  private static RecoveringPd recovered(SurveyBuilder... stores) {
    var pd = new RecoveringPd();
    pd.start(PLAIN);
    assertServes(pd.report(stores));
    return pd;
  }

  @Test
  void idsAndTimestampsExceedThoseOfEveryStoreEvenIfTheGivenIdIsTooLow() {
    pd.start(new RecoveryRequest(false, CLUSTER, 5, 0, Set.of(), Map.of(), false, false));
    var second = new SurveyBuilder(2, whole(2, 1, 2));
    second.highestId = HUGE_ID;
    second.timestamp = timestampIn(Duration.ofHours(5));
    assertWaits(pd.report(new SurveyBuilder(1, whole(2, 1, 2))), "stores 2 have not reported");
    assertThat(pd.hold()).as("the services that hand out ids and timestamps").isNull();
    assertServes(pd.report(second));
    assertThat(pd.nextId()).isGreaterThan(HUGE_ID + 1_000_000);
    assertThat(pd.nextTimestamp()).isGreaterThan(second.timestamp);
  }

  @Test
  void theBlocksAndKeyspaceStatesOfAnyStoreStay() {
    var second = new SurveyBuilder(2, whole(2, 1, 2));
    second.keyspaces = Set.of(7, 8);
    second.blocks = new BlockFile.Contents(Set.of("reports"), Map.of(7, "'shop' is archived"));

    var recovered = recovered(new SurveyBuilder(1, whole(2, 1, 2)), second);

    assertThat(new KeyspaceManager(recovered.meta, recovered.clock).listFrom(7))
        .map(KeyspaceMeta::getState)
        .containsExactly(KeyspaceState.DISABLED, KeyspaceState.ENABLED);
    var events = recovered.meta.range(MetaKeys.ETCD_EVENTS, Integer.MAX_VALUE);
    assertThat(events)
        .map(event -> new String(event.value(), ISO_8859_1))
        .anyMatch(event -> event.contains(ClientBlocks.DIRECTORY + ClientBlocks.key("reports")));
  }

  @Test
  void aRerunWithoutGoneStoresWaitsForThemAgain() {
    pd.start(request(false, 0, Set.of(2L)));
    pd.start(PLAIN);
    assertWaits(pd.report(new SurveyBuilder(1, whole(2, 1, 2))), "stores 2 have not reported");
  }

  @Test
  void theOperatorsFiguresCountIfTheyAreHigher() {
    long timestamp = timestampIn(Duration.ofHours(1));
    pd.start(new RecoveryRequest(false, 0, HUGE_ID, timestamp, Set.of(), Map.of(), false, false));
    assertServes(pd.report(onlyStore()));
    assertThat(pd.nextId()).isGreaterThan(HUGE_ID);
    assertThat(pd.nextTimestamp()).isGreaterThan(timestamp);
  }

  @Test
  void aSecondRecoverySkipsIdsOfTheFirstThatNoStoreHasSeen() {
    long handedOut = recovered(onlyStore()).nextId();
    pd.clock.advance(Duration.ofMinutes(5));
    pd.start(PLAIN);
    assertServes(pd.report(onlyStore()));
    assertThat(pd.nextId()).isGreaterThan(handedOut);
  }

  @Test
  void aTimestampDaysAheadNeedsConsent() {
    var store = onlyStore();
    store.timestamp = timestampIn(Duration.ofDays(3));
    pd.start(PLAIN);
    assertWaits(pd.report(store), "71 hours ahead", "--allow-future-timestamp");
    assertServes(pd.start(new RecoveryRequest(false, 0, 0, 0, Set.of(), Map.of(), false, true)));
    assertThat(pd.nextTimestamp()).isGreaterThan(store.timestamp);
  }

  @Test
  void aStoreDeclaredGoneIsRemovedUnlessItReports() {
    pd.start(PLAIN);
    var region = whole(3, 1, 2, 3);
    assertWaits(pd.report(new SurveyBuilder(1, region)), "--gone-stores 2,3");
    assertWaits(pd.start(request(false, 0, Set.of(1L, 2L))), "--gone-stores 2,3");
    assertWaits(pd.start(request(false, 0, Set.of(3L))), "stores 2 have not reported");
    assertServes(pd.start(request(false, 0, Set.of(1L, 2L, 3L))));
    assertThat(List.of(1L, 2L, 3L)).filteredOn(pd.driver()::isPurged).containsExactly(2L, 3L);
  }

  @Test
  void aStoreThatIsStillScanningIsWaitedFor() {
    pd.start(PLAIN);
    assertThat(pd.recovery.poll(new Poll(CLUSTER, 9, null)).needsSurvey()).isTrue();
    assertWaits(pd.report(onlyStore()), "stores 9 have not reported");
    assertServes(pd.report(new SurveyBuilder(9)));
  }

  @Test
  void staleReplicasLoseToNewerOnesAndTheirStoresAreNotWaitedFor() {
    var left = region(11, "", "m", new Epoch(5, 2), 2);
    var right = region(10, "m", "", new Epoch(5, 2), 2);
    var served =
        recovered(new SurveyBuilder(1, whole(3, 1, 2, 8)), new SurveyBuilder(2, left, right));
    assertThat(served.driver().scan(KeyRange.ALL, 0))
        .extracting(RegionInfo::region)
        .containsExactly(left, right);
  }

  @Test
  void aReplicaThatMovedAwayLeadsToTheStoresThatHaveItNow() {
    var moved = new SurveyBuilder(2);
    moved.former = List.of(whole(6, 5));
    pd.start(PLAIN);
    assertWaits(pd.report(new SurveyBuilder(1, whole(2, 1, 2)), moved), "stores 5 have not");
  }

  @Test
  void keysWithoutARegionNeedConsent() {
    pd.start(PLAIN);
    var store = new SurveyBuilder(1, region(11, "", "m", new Epoch(1, 2), 1));
    assertWaits(pd.report(store), "1 key ranges", "--allow-missing-ranges");
    var status = pd.start(new RecoveryRequest(false, 0, 0, 0, Set.of(), Map.of(), true, false));
    assertServes(status);
    assertThat(status.findings()).anyMatch(line -> line.contains("no Region holds"));
  }

  @Test
  void storesOfTwoClustersNeedAChoiceAndTheOthersAreIgnored() {
    var foreign = onlyStore();
    foreign.cluster = 99;
    foreign.highestId = HUGE_ID;
    pd.start(PLAIN);
    assertWaits(pd.report(foreign, onlyStore()), "[99, 4242]", "--cluster-id");
    assertWaits(pd.start(request(false, 5, Set.of())), "not to 5");
    assertServes(pd.start(request(false, CLUSTER, Set.of())));
    assertThat(pd.nextId()).isLessThan(HUGE_ID);
    assertThat(pd.recovery.status().findings())
        .contains("warning: ignored stores [1] of cluster 99");
  }

  @Test
  void aServingPdIsRefusedAlsoIfItWasBootstrappedAMomentAgo() {
    pd.onStop = () -> pd.meta.apply(new MetaBatch().put(MetaKeys.BOOTSTRAPPED, 1));
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> pd.start(PLAIN)).hasMessageContaining("already serves cluster 7");
      assertThat(pd.hold()).as("the running services").isNotNull();
    }
  }

  @Test
  void anEmptyPdIsNoOldMemberAndACancelledRecoveryLeavesItEmpty() {
    assertThatThrownBy(() -> pd.start(FROM_OLD_MEMBER)).hasMessageContaining("leave out");
    pd.start(request(false, 5, Set.of()));
    assertThat(pd.recovery.cancel().phase()).isEqualTo(Phase.EMPTY);
    pd.start(PLAIN);
    assertServes(pd.report(onlyStore()));
  }

  @Test
  void gcAndReplicaSchedulingWaitForTheOperator() {
    var store = onlyStore();
    store.safePoint = 500;
    pd.gc()
        .update(
            GcScope.CLUSTER, points -> points.finishClientRound(points.requestGcSafePoint(9_000)));
    pd.start(PLAIN);
    assertThat(pd.report(store).held()).isTrue();
    pd.electLeader();
    assertThat(advanceGc()).isEqualTo(500);
    assertThat(mayRun(Operator.Kind.REPLICA)).isFalse();
    assertThat(mayRun(Operator.Kind.MERGE)).isFalse();
    assertThat(mayRun(Operator.Kind.SPLIT)).isTrue();
    assertThat(pd.recovery.resume().held()).isFalse();
    assertThat(advanceGc()).isEqualTo(800);
    assertThat(mayRun(Operator.Kind.REPLICA)).isTrue();
  }

  private long advanceGc() {
    return pd.gc()
        .update(
            GcScope.CLUSTER, points -> points.finishClientRound(points.requestGcSafePoint(800)));
  }

  private boolean mayRun(Operator.Kind kind) {
    return pd.driver().withCoordinator(scheduling -> scheduling.operators().hasCapacity(kind));
  }

  @Test
  void schedulingDoesNotResumeBeforeStoppedStoresAreBack() {
    var stopped = onlyStore();
    stopped.running = false;
    assertThatThrownBy(recovered(stopped).recovery::resume).hasMessageContaining("stores [1]");
  }

  @Test
  void fiveReplicasStayFive() {
    var stores = new SurveyBuilder[5];
    for (int i = 0; i < stores.length; i++) {
      stores[i] = new SurveyBuilder(i + 1, whole(5, 1, 2, 3, 4, 5));
    }
    assertThat(recovered(stores).driver().maxReplicas()).isEqualTo(5);
  }

  @Test
  void keyspacesKeepTheirIdsAndTheirOwnSafePoints() {
    var store = onlyStore();
    store.safePoint = 500;
    store.keyspaces = Set.of(0, 1, 4);
    store.keyspaceSafePoints = Map.of(2, 30L);
    pd.gc().keyspaces().create("early", Map.of());
    pd.start(new RecoveryRequest(false, 0, 0, 0, Set.of(), Map.of(4, "shop"), false, false));
    assertServes(pd.report(store));
    var keyspaces = pd.gc().keyspaces();
    assertThat(keyspaces.create("new", Map.of()).getId()).isEqualTo(10_004);
    assertThat(keyspaces.listFrom(0).stream().map(keyspace -> keyspace.getName()))
        .containsExactly("DEFAULT", "recovered-1", "recovered-2", "shop", "new");
    assertThat(pd.gc().state(pd.gc().ownScopeOf(2)).gcSafePoint()).isEqualTo(30);
  }

  @Test
  void theFormatLevelIsKeptAndALowerOneIsHeld() {
    assertThat(new StoredFormatLevels(recovered(onlyStore()).meta).active())
        .isEqualTo(FormatLevel.SUPPORTED);
    var store = onlyStore();
    store.formatLevel = 1;
    assertThat(new StoredFormatLevels(recovered(store).meta).hold()).isEqualTo(FormatLevel.LEVEL_1);
    store.formatLevel = 99;
    pd.start(PLAIN);
    assertWaits(pd.report(store), "format level 99");
  }

  @Test
  void anOldMemberIsRaisedAndKeepsWhatItKnows() {
    var old = recovered(onlyStore());
    old.recovery.resume();
    int shop = old.gc().keyspaces().create("shop", Map.of()).getId();
    old.gc()
        .update(
            GcScope.CLUSTER, points -> points.finishClientRound(points.requestGcSafePoint(900)));
    assertThatThrownBy(() -> old.start(request(true, 5, Set.of()))).hasMessageContaining("4242");
    old.start(FROM_OLD_MEMBER);
    var added = new SurveyBuilder(2, whole(2, 1, 2));
    added.highestId = HUGE_ID;
    added.timestamp = timestampIn(Duration.ofHours(1));
    added.safePoint = 100;
    assertWaits(old.report(added), "stores 1 have not");
    var status = old.report(onlyStore());
    assertServes(status);
    assertThat(status.held()).isTrue();
    assertThat(old.gc().globalBarriers()).extracting(GcBarrier::id).contains(RecoveryHold.BARRIER);
    assertThat(old.nextId()).isGreaterThan(HUGE_ID);
    assertThat(old.nextTimestamp()).isGreaterThan(added.timestamp);
    assertThat(old.gc().state(GcScope.CLUSTER).gcSafePoint()).isEqualTo(900);
    assertThat(old.gc().keyspaces().get("shop").getId()).isEqualTo(shop);
    assertThat(old.driver().stores()).hasSize(2);
  }

  /// The file of a cluster that has removed store 3, with more data than one batch holds.
  private static byte[] savedFile() {
    var old = recovered(onlyStore());
    old.recovery.resume();
    var _ = old.gc().keyspaces().recover(1, "shop", false);
    old.gc()
        .update(
            GcScope.CLUSTER, points -> points.finishClientRound(points.requestGcSafePoint(200)));
    var batch = new MetaBatch().put(MetaKeys.purgedStore(3), 1).put(MetaKeys.ID_BOUND, HUGE_ID);
    for (int i = 0; i < 3; i++) {
      batch.put(Key.of("large/" + i), new byte[BatchWriter.BATCH_BYTES]);
    }
    old.meta.apply(batch);
    return old.recovery.save();
  }

  @Test
  void aRestoreThatFailsAtAnyWriteFinishesWhenRunAgain() {
    byte[] file = savedFile();
    var store = new SurveyBuilder(1, whole(2, 1, 3));
    store.safePoint = 500;
    store.keyspaces = Set.of(1, 2);
    int writes = 0;
    for (boolean failed = true; failed; writes++) {
      var fresh = new RecoveringPd();
      fresh.writesLeft = writes;
      try {
        fresh.recovery.start(PLAIN, file);
        fresh.report(store);
        failed = false;
      } catch (CairnException _) {
        fresh.writesLeft = Integer.MAX_VALUE;
        fresh.electLeader();
        assertThat(fresh.recovery.status().cluster()).isEqualTo(RecoveringPd.PROVISIONAL_ID);
        fresh.recovery.start(PLAIN, fresh.recovery.isCollecting() ? RecoveringPd.NO_FILE : file);
      }
      fresh.writesLeft = Integer.MAX_VALUE;
      assertServes(fresh.report(store));
      assertThat(fresh.nextId()).isGreaterThan(HUGE_ID);
      assertThat(fresh.gc().state(GcScope.CLUSTER).gcSafePoint()).isEqualTo(500);
      assertThat(fresh.gc().keyspaces().get("shop").getId()).isEqualTo(1);
      assertThat(fresh.gc().keyspaces().create("new", Map.of()).getId()).isEqualTo(20_000);
      assertThat(fresh.meta.get(Key.of("large/2"))).hasSize(BatchWriter.BATCH_BYTES);
    }
    assertThat(writes).isGreaterThan(10);
  }

  @Test
  void aSavedLogBackupTaskEndsAndReleasesGc() {
    var old = recovered(onlyStore());
    var task = LogTaskInfo.newBuilder().setName("log").setStartTs(1).setCheckpoint(300).build();
    old.meta.apply(new MetaBatch().put(MetaKeys.LOG_BACKUP_TASK, task.toByteArray()));
    old.gc().setGlobalBarrier(GcStateManager.LOG_BACKUP, 300, GcBarrier.FOREVER);
    for (long safePoint : new long[] {300, 301}) {
      var fresh = new RecoveringPd();
      var store = onlyStore();
      store.safePoint = safePoint;
      fresh.recovery.start(PLAIN, old.recovery.save());
      assertServes(fresh.report(store));
      var tasks = new LogBackupTasks(fresh.meta, fresh.clock, fresh.gc(), fresh::nextTimestamp);
      assertThat(tasks.task().orElseThrow().getPaused()).isTrue();
      assertThatThrownBy(() -> tasks.resume(1)).hasMessageContaining("PD was recovered");
      assertThat(BackupHistory.current(fresh.meta).getId())
          .isGreaterThan(BackupHistory.current(old.meta).getId());
      tasks.tick();
      assertThat(fresh.gc().globalBarriers())
          .noneMatch(one -> one.id().equals(GcStateManager.LOG_BACKUP));
    }
  }

  @Test
  void aSavedLogBackupTaskHasNoCredentialsAndNewOnesDoNotResumeIt() {
    var old = recovered(onlyStore());
    var start =
        StartLogTaskRequest.newBuilder()
            .setName("log")
            .setStorageUrl("s3://bucket/log?access-key=hidden&secret-access-key=hidden")
            .setStartTs(300)
            .build();
    new LogBackupTasks(old.meta, old.clock, old.gc(), old::nextTimestamp).start(start);
    byte[] file = old.recovery.save();
    assertThat(new String(file, StandardCharsets.ISO_8859_1)).doesNotContain("hidden");

    pd.recovery.start(PLAIN, file);
    assertServes(pd.report(onlyStore()));

    assertThat(pd.recovery.status().findings())
        .anyMatch(line -> line.contains("the log backup has ended"));
    var tasks = new LogBackupTasks(pd.meta, pd.clock, pd.gc(), pd::nextTimestamp);
    tasks.start(start);
    assertThatThrownBy(() -> tasks.resume(300)).hasMessageContaining("start a new one");
  }

  @Test
  void theFileOfAnotherClusterIsNotRestored() {
    byte[] file = savedFile();
    assertThatThrownBy(() -> pd.recovery.start(request(false, 99, Set.of()), file))
        .hasMessageContaining("file belongs to cluster 4242");
    assertThat(pd.recovery.status().phase()).isEqualTo(Phase.EMPTY);
    var foreign = onlyStore();
    foreign.cluster = 99;
    pd.recovery.start(PLAIN, file);
    assertWaits(pd.report(foreign), "[99], not to 4242");
    pd.recovery.cancel();
    assertThat(pd.gc().keyspaces().listFrom(0)).hasSize(1);
  }

  @Test
  void theIdOfAKeyspaceThatLeftNoTraceIsNotReused() {
    var store = onlyStore();
    store.keyspaces = Set.of(0, 1);
    assertThat(recovered(store).gc().keyspaces().create("new", Map.of()).getId())
        .isGreaterThan(10_000);
  }

  private static long compactedRevision(RecoveringPd pd) {
    return MetaNumberCodec.read(pd.meta, MetaKeys.ETCD_COMPACTED, 0);
  }

  @Test
  void etcdRevisionsPassThoseOfTheLostPdWithOrWithoutAFile() {
    var first = recovered(onlyStore());
    assertThat(compactedRevision(first)).isGreaterThan(1L << 40);

    pd.clock.advance(Duration.ofMinutes(5));
    pd.start(PLAIN);
    assertServes(pd.report(onlyStore()));
    assertThat(compactedRevision(pd)).isGreaterThan(compactedRevision(first) + 1_000_000);

    var restored = new RecoveringPd();
    restored.recovery.start(PLAIN, pd.recovery.save());
    assertServes(restored.report(onlyStore()));
    assertThat(compactedRevision(restored)).isGreaterThan(compactedRevision(pd) + 1_000_000);
  }

  private static String findings(SurveyBuilder... stores) {
    return String.join("\n", recovered(stores).recovery.status().findings());
  }

  @Test
  void theFindingsSayWhatTheStoresCannotTell() {
    var store = onlyStore();
    store.keyspaces = Set.of(0, 1);
    assertThat(findings(store))
        .contains("had been removed")
        .doesNotContain("--timestamp", "keyspace-level GC");
    store.running = false;
    assertThat(findings(store))
        .contains("--timestamp TS", "whether keyspace 1 had keyspace-level GC")
        .doesNotContain("keyspace 0 had");

    var running = new SurveyBuilder(2);
    store.formatLevel = 1;
    running.formatLevel = 1;
    assertThat(findings(store, running)).contains("do not know the GC safe point");
  }
}
