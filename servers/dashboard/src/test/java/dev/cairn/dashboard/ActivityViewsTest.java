package dev.cairn.dashboard;

import static dev.cairn.dashboard.ViewCluster.request;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.cairn.dashboard.history.StoreSeries.Measure;
import dev.cairn.rpc.placement.RequestTotals;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import kvproto.cairnpb.ClientLoad;
import kvproto.cairnpb.ClientReport;
import kvproto.cairnpb.ContendedKey;
import kvproto.cairnpb.HeldLock;
import kvproto.cairnpb.JobRecord;
import kvproto.cairnpb.ShedReport;
import kvproto.cairnpb.StoreActivity;
import kvproto.mvccpb.KeyValue;
import kvproto.pdpb.StoreStats;
import org.junit.jupiter.api.Test;

final class ActivityViewsTest {
  private final ViewCluster cluster = new ViewCluster();

  private void report(long store, long uptimeSeconds, StoreActivity.Builder activity) {
    var none = Collections.nCopies(RequestTotals.BUCKETS, 0L);
    var stats = StoreStats.newBuilder().setStoreId(store).setCairnActivity(activity);
    new RequestTotals(uptimeSeconds * 1000, 0, 0, none, none).addTo(stats);
    cluster.views.activities().onStoreHeartbeat(stats.build());
  }

  @Test
  void shedLoadNamesItsBottleneckAndDegradesTheClusterOnlyWhileItLasts() {
    var shed = ShedReport.newBuilder().putLastMinute("disk", 50);
    report(2, 1, StoreActivity.newBuilder().setShed(shed));
    assertThat(cluster.verdict())
        .containsExactly(
            "healthy", "Store 2 shed 50 requests in the last minute; bottleneck: disk");

    shed.putLastMinute("memory", 1_200).setOngoingMs(12_000);
    report(2, 13, StoreActivity.newBuilder().setShed(shed));
    assertThat(cluster.verdict())
        .containsExactly(
            "degraded",
            "Store 2 is overloaded: it shed 1,250 requests in the last minute; bottleneck: memory (1,200), disk (50)");
    assertThat(cluster.overview().stores()).isEqualTo(new OverviewView.Nodes(4, 4));

    cluster.pass(Duration.ofSeconds(16));
    assertThat(cluster.verdict()).as("with an outdated report").containsExactly("healthy");
  }

  @Test
  void loadThatPdShedsIsShownUnlessItIsNegligible() {
    cluster.shedByPd = ShedReport.newBuilder().putLastMinute("cpu", 9).build();
    assertThat(cluster.verdict()).containsExactly("healthy");

    cluster.shedByPd =
        ShedReport.newBuilder().putLastMinute("cpu", 10).setOngoingMs(10_000).build();

    assertThat(cluster.verdict())
        .containsExactly(
            "degraded",
            "The PD leader is overloaded: it shed 10 requests in the last minute; bottleneck: cpu");
  }

  @Test
  void aSteadyErrorRateStaysFlatAcrossARestart() {
    for (int seconds = 0; seconds < 120; seconds += 3) {
      report(1, seconds % 60, StoreActivity.newBuilder().setErrors(seconds % 60 * 7L));
      cluster.pass(Duration.ofSeconds(3));
    }
    var line =
        cluster
            .views
            .stores()
            .answer(request("minutes=5"))
            .stores()
            .getFirst()
            .values()
            .get(Measure.ERRORS);
    assertThat(line)
        .hasSize(60)
        .filteredOn(JsonNode::isNumber)
        .hasSizeBetween(23, 25)
        .allMatch(rate -> rate.asDouble() == 7);
  }

  @Test
  void aSharedDiskCountsOnceAndVersionsAreShown() {
    List.of(1, 2, 3)
        .forEach(
            store -> report(store, 1, StoreActivity.newBuilder().setDisk("a").setVersion("1.2")));
    assertThat(cluster.overview().capacity())
        .isEqualTo(new OverviewView.Capacity(2000L, 1600L, 400L));
    assertThat(cluster.views.topology().answer(request("")).stores())
        .map(StoreJson::cairnVersion)
        .containsExactly("1.2", "1.2", "1.2", "");
  }

  @Test
  void contendedKeysAreRedacted() {
    report(
        1,
        1,
        StoreActivity.newBuilder()
            .addContendedKeys(ContendedKey.newBuilder().setKey(ByteString.copyFromUtf8("alice"))));
    var view = cluster.views.overview().clients().requests();
    assertThat(view.answer(request("")).contended().getFirst().key().text()).isEqualTo("alice");
    assertThat(view.answer(ViewCluster.redacted("")).contended().getFirst().key())
        .isEqualTo(KeyJson.REDACTED);
  }

  @Test
  void aLockThatBlocksForLongDegradesTheClusterAndGetsItsClientFromAnyStore() {
    var lock = HeldLock.newBuilder().setStartTs(7).setKey(ByteString.copyFromUtf8("alice"));
    reportClients(1, ClientReport.newBuilder().addLocks(lock.clone().setClient("shop")));
    reportClients(2, ClientReport.newBuilder().addLocks(lock.setBlockingMs(14_000)));
    assertThat(cluster.verdict()).containsExactly("healthy");

    reportClients(2, ClientReport.newBuilder().addLocks(lock.setBlockingMs(15_000)));
    assertThat(cluster.verdict())
        .containsExactly(
            "degraded",
            "Transaction 7 of the client 'shop' has been blocking others for 15 s; see 'cairn ctl clients'");
    var view = cluster.views.overview().clients();
    assertThat(view.answer(request("")).locks()).map(row -> row.key().text()).containsOnly("alice");
    assertThat(view.answer(ViewCluster.redacted("")).locks())
        .map(ClientsView.Lock::key)
        .containsOnly(KeyJson.REDACTED);
  }

  @Test
  void theLoadOfAClientIsSummedOverTheStoresThatReportIt() {
    var load = ClientLoad.newBuilder().setClient("shop").setRequests(2).setBytes(10);
    reportClients(1, ClientReport.newBuilder().addLoad(load));
    reportClients(2, ClientReport.newBuilder().addLoad(load.setScannedKeys(5)));
    report(3, 1, StoreActivity.newBuilder());

    var clients = cluster.views.overview().clients().answer(request(""));
    assertThat(clients.load()).containsExactly(new ClientsView.Load("shop", 4, 20, 5, 0));
    assertThat(clients.unreported()).containsExactly("3", "4");
  }

  private void reportClients(long store, ClientReport.Builder clients) {
    report(store, 1, StoreActivity.newBuilder().setClients(clients));
  }

  @Test
  void aKilledJobDoesNotStayRunning() {
    cluster.jobs.add(
        KeyValue.newBuilder()
            .setValue(
                JobRecord.newBuilder()
                    .setStartUnixMs(cluster.clock.wallMillis())
                    .build()
                    .toByteString())
            .build());
    assertThat(cluster.views.jobs().answer(request("")).runs())
        .map(JobsView.Run::state)
        .containsExactly("running");
    cluster.pass(Duration.ofMinutes(2));
    assertThat(cluster.views.jobs().answer(request("")).runs())
        .map(JobsView.Run::state)
        .containsExactly("not reporting");
  }

  @Test
  void afterAChangeOfLeaderEachKeyHasOneRowWithItsKeyspace() {
    cluster.useApiV2();
    var key = ByteString.copyFromUtf8("x\0\0\1заказ/日本語");
    for (int store : List.of(1, 2)) {
      report(
          store,
          1,
          StoreActivity.newBuilder()
              .addContendedKeys(
                  ContendedKey.newBuilder()
                      .setKey(key)
                      .setCount(5)
                      .setLastUnixMs(store)
                      .addClients("app" + store))
              .setClients(
                  ClientReport.newBuilder()
                      .addLocks(HeldLock.newBuilder().setStartTs(7).setKey(key))));
    }

    var clients = cluster.views.overview().clients().answer(request(""));
    assertThat(clients.contended())
        .map(row ->
            "%s %s %d %s".formatted(row.keyspace(), row.key().text(), row.count(), row.clients()))
        .containsExactly("shop заказ/日本語 10 [app1, app2]");
    assertThat(clients.locks())
        .map(row -> row.keyspace() + " " + row.key().text())
        .containsExactly("shop заказ/日本語");
    assertThat(cluster.views.overview().clients().answer(ViewCluster.redacted("")).toString())
        .doesNotContain("shop", "заказ");
  }

  @Test
  void blockingLocksComeFirstAndKeepTheirOrder() {
    for (long jitter : List.of(-10L, 10L)) {
      var locks = ClientReport.newBuilder().addLocks(HeldLock.newBuilder().setStartTs(1));
      for (int startTs : List.of(2, 3)) {
        locks.addLocks(
            HeldLock.newBuilder().setStartTs(startTs).setBlockingMs(5000L + jitter * startTs));
      }
      reportClients(1, locks);
      assertThat(cluster.views.overview().clients().answer(request("")).locks())
          .map(ClientsView.Lock::transaction)
          .containsExactly("2", "3", "1");
    }
  }

  @Test
  void scheduledRunsAreListedAmongTheCommandsWithTheirFailure() {
    var job = JobRecord.newBuilder().setState(JobRecord.State.FAILED);
    cluster.jobs.add(
        KeyValue.newBuilder().setValue(job.setStartUnixMs(2).build().toByteString()).build());
    cluster.scheduledRuns.add(job.setStartUnixMs(1).setFailure("disk full").build());
    cluster.scheduledRuns.add(job.setStartUnixMs(3).setFailure("cannot read ‹k1›").build());

    assertThat(cluster.views.jobs().answer(request("")).runs())
        .map(JobsView.Run::failure)
        .containsExactly("cannot read k1", "", "disk full");
    assertThat(cluster.views.jobs().answer(ViewCluster.redacted("")).toString())
        .doesNotContain("k1");
  }
}
