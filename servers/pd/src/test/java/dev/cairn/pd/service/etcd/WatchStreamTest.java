package dev.cairn.pd.service.etcd;

import static dev.cairn.pd.service.etcd.EtcdFixture.bytes;
import static dev.cairn.pd.service.etcd.EtcdFixture.deleteRequest;
import static dev.cairn.pd.service.etcd.EtcdFixture.op;
import static dev.cairn.pd.service.etcd.EtcdFixture.putRequest;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import kvproto.etcdserverpb.TxnRequest;
import kvproto.etcdserverpb.WatchCancelRequest;
import kvproto.etcdserverpb.WatchCreateRequest;
import kvproto.etcdserverpb.WatchCreateRequest.FilterType;
import kvproto.etcdserverpb.WatchProgressRequest;
import kvproto.etcdserverpb.WatchRequest;
import org.junit.jupiter.api.Test;

final class WatchStreamTest {
  private final EtcdFixture etcd = new EtcdFixture();

  private static WatchCreateRequest.Builder all() {
    return WatchCreateRequest.newBuilder().setRangeEnd(EtcdFixture.ALL);
  }

  @Test
  void watchReplaysHistoryThenNewEvents() {
    etcd.put("a", "1");
    etcd.put("a", "2");
    etcd.delete(deleteRequest("a"));
    var client = etcd.watch(all().setStartRevision(3));
    var fromNow = etcd.watch(all());
    etcd.put("a", "3");
    assertThat(client.events()).containsExactly("3+a=2", "4-a", "5+a=3");
    assertThat(fromNow.events()).containsExactly("5+a=3");
    assertThat(fromNow.responses.getFirst().getCreated()).isTrue();
    assertThat(fromNow.responses.getFirst().getHeader().getRevision()).isEqualTo(4);
  }

  @Test
  void aWatchCanBeginInTheFuture() {
    var client = etcd.watch(all().setStartRevision(3));
    etcd.put("a", "1");
    etcd.put("a", "2");
    assertThat(client.events()).containsExactly("3+a=2");
  }

  @Test
  void slowWatcherCatchesUpInWholeRevisions() {
    var client = etcd.watch(all());
    client.stopReading();
    var large = "x".repeat(700_000);
    for (int i = 0; i < 4; i++) {
      etcd.txn(
          TxnRequest.newBuilder()
              .addSuccess(op(putRequest("a", large)))
              .addSuccess(op(putRequest("b", large))));
    }
    assertThat(client.events()).isEmpty();
    client.resumeReading();
    assertThat(
            client.responses.stream()
                .skip(1)
                .map(response ->
                    response.getEventsList().stream()
                        .map(event -> event.getKv().getModRevision())
                        .toList()))
        .containsExactly(List.of(2L, 2L), List.of(3L, 3L), List.of(4L, 4L), List.of(5L, 5L));
  }

  @Test
  void largeRevisionIsFragmentedOnRequest() {
    var client = etcd.watch(all().setFragment(true).setPrevKv(true));
    var large = "x".repeat(700_000);
    for (int i = 0; i < 2; i++) {
      etcd.txn(
          TxnRequest.newBuilder()
              .addSuccess(op(putRequest("a", large)))
              .addSuccess(op(putRequest("b", large))));
    }
    assertThat(client.responses.stream().skip(1))
        .extracting(response -> response.getEventsCount() + (response.getFragment() ? "…" : "."))
        .containsExactly("2.", "1…", "1.");
  }

  @Test
  void oneBusyWatchDoesNotKeepTheOthersOfItsStreamWaiting() {
    var client = etcd.watch(all());
    client.request(WatchRequest.newBuilder().setCreateRequest(all().setKey(bytes("b"))));
    client.stopReading();
    IntStream.range(0, 10).forEach(i -> etcd.put("b", "x".repeat(600_000)));
    client.resumeReading();
    assertThat(client.responses.stream().skip(2).limit(4))
        .extracting(response -> response.getWatchId())
        .containsExactly(0L, 1L, 0L, 1L);
  }

  @Test
  void compactedWatchIsCancelledWithTheCompactRevision() {
    IntStream.range(0, 5).forEach(i -> etcd.put("a", "" + i));
    var slow = etcd.watch(all().setStartRevision(2));
    slow.stopReading();
    etcd.put("a", "6");
    etcd.put("a", "7");
    assertThat(etcd.compact(8)).isNull();
    slow.resumeReading();
    for (var client : List.of(slow, etcd.watch(all().setStartRevision(3)))) {
      assertThat(client.responses.getLast().getCanceled()).isTrue();
      assertThat(client.responses.getLast().getCompactRevision()).isEqualTo(8);
    }
    assertThat(etcd.watch(all().setStartRevision(8)).events()).containsExactly("8+a=7");
  }

  @Test
  void watchReceivesOnlyMatchingEvents() {
    var noPuts = etcd.watch(all().addFilters(FilterType.NOPUT).setPrevKv(true));
    var noDeletes = etcd.watch(all().addFilters(FilterType.NODELETE).setPrevKv(true));
    var oneKey = etcd.watch(WatchCreateRequest.newBuilder().setKey(bytes("b")));
    etcd.put("a", "1");
    etcd.put("a", "2");
    etcd.put("b", "1");
    etcd.delete(deleteRequest("a"));
    assertThat(noPuts.events()).containsExactly("5-a was 2");
    assertThat(noDeletes.events()).containsExactly("2+a=1", "3+a=2 was 1", "4+b=1");
    assertThat(oneKey.events()).containsExactly("4+b=1");
  }

  @Test
  void cancelledWatchStopsAndItsStreamContinues() {
    var client = etcd.watch(all());
    client.request(WatchRequest.newBuilder().setCreateRequest(all()));
    client.request(
        WatchRequest.newBuilder().setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(0)));
    assertThat(client.responses.getLast().getCanceled()).isTrue();
    etcd.put("a", "1");
    assertThat(client.responses.getLast().getWatchId()).isEqualTo(1);
    assertThat(client.events()).containsExactly("2+a=1");
  }

  @Test
  void assignedIdsSkipThoseChosenByClients() {
    var client = etcd.watch(all().setWatchId(1));
    for (int i = 0; i < 2; i++) {
      client.request(WatchRequest.newBuilder().setCreateRequest(all()));
    }
    client.request(WatchRequest.newBuilder().setCreateRequest(all().setWatchId(2)));
    assertThat(client.responses)
        .extracting(response -> response.getWatchId())
        .containsExactly(1L, 0L, 2L, -1L);
    assertThat(client.responses.getLast().getCancelReason()).contains("duplicate watch ID");
  }

  @Test
  void progressResponseFollowsAllEarlierEvents() {
    var client = etcd.watch(all());
    client.stopReading();
    etcd.put("a", "1");
    client.request(
        WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()));
    assertThat(client.responses).hasSize(1);
    client.resumeReading();
    assertThat(client.events()).containsExactly("2+a=1");
    assertThat(client.responses.getLast().getWatchId()).isEqualTo(-1);
    assertThat(client.responses.getLast().getHeader().getRevision()).isEqualTo(2);
  }

  @Test
  void idleWatchGetsProgressNotificationsOnRequest() {
    var curious = etcd.watch(all().setProgressNotify(true).setKey(bytes("z")));
    var patient = etcd.watch(all().setKey(bytes("z")));
    etcd.put("a", "1");
    etcd.loop().advance(Duration.ofMinutes(9));
    assertThat(curious.responses).hasSize(1);
    etcd.loop().advance(Duration.ofMinutes(1));
    assertThat(curious.responses).hasSize(2);
    assertThat(curious.responses.getLast().getHeader().getRevision()).isEqualTo(2);
    assertThat(patient.responses).hasSize(1);
  }
}
