package dev.cairn.pd.service.etcd;

import static dev.cairn.pd.service.etcd.EtcdFixture.bytes;
import static dev.cairn.pd.service.etcd.EtcdFixture.op;
import static dev.cairn.pd.service.etcd.EtcdFixture.putRequest;
import static dev.cairn.pd.service.etcd.EtcdFixture.rangeAll;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import kvproto.etcdserverpb.RequestOp;
import kvproto.etcdserverpb.TxnRequest;
import kvproto.etcdserverpb.WatchCreateRequest;
import kvproto.mvccpb.KeyValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// When responses are sent, and what survives a leader change.
final class EtcdDurabilityTest {
  private final EtcdFixture etcd = new EtcdFixture();

  @Test
  void changeIsInvisibleUntilDurable() {
    var client = etcd.watch(WatchCreateRequest.newBuilder().setRangeEnd(EtcdFixture.ALL));
    etcd.meta.hold();
    var put = etcd.put(putRequest("a", "1"));
    var read = etcd.range(rangeAll());
    assertThat(put.isComplete()).isFalse();
    assertThat(read.isComplete()).isFalse();
    assertThat(client.events()).isEmpty();
    etcd.meta.release();
    etcd.loop().runReady();
    assertThat(put.message().getHeader().getRevision()).isEqualTo(2);
    assertThat(read.message().getCount()).isEqualTo(1);
    assertThat(client.events()).containsExactly("2+a=1");
  }

  @Test
  void diskFailureLeavesPendingRequestsUndeterminedAndClosesTheStore() {
    var client = etcd.watch(WatchCreateRequest.newBuilder().setRangeEnd(EtcdFixture.ALL));
    etcd.meta.hold();
    var put = etcd.put(putRequest("a", "1"));
    var read = etcd.range(rangeAll());
    etcd.meta.failAll();
    etcd.loop().runReady();
    assertThat(put.refusal()).isEqualTo(EtcdError.LEADER_LOST);
    assertThat(read.refusal()).isEqualTo(EtcdError.LEADER_LOST);
    assertThat(etcd.range(rangeAll()).refusal()).isEqualTo(EtcdError.NO_LEADER);
    assertThat(client.ended()).isEqualTo(EtcdError.NO_LEADER);
    assertThat(etcd.failures).hasSize(1);
  }

  @Test
  void requestsOverTheInFlightLimitAreRejectedAtOnce() {
    etcd.meta.hold();
    var outcomes = IntStream.range(0, 5001).mapToObj(_ -> etcd.put(putRequest("a", "1"))).toList();
    assertThat(outcomes.getLast().refusal()).isEqualTo(EtcdError.TOO_MANY_REQUESTS);
    etcd.meta.release();
    etcd.loop().runReady();
    assertThat(outcomes.get(4999).message().getHeader().getRevision()).isEqualTo(5001);
    assertThat(etcd.put("a", "1")).isEqualTo(5002);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void newLeaderServesTheSameHistory(long seed) {
    var random = new Random(seed);
    for (int i = 0; i < 300; i++) {
      long revision = etcd.range(rangeAll()).message().getHeader().getRevision();
      switch (random.nextInt(20)) {
        case 0 -> etcd.compact(random.nextLong(revision + 1));
        case 1 -> {
          var before = history(revision);
          etcd.changeLeader();
          assertThat(history(revision)).as("seed %d, step %d", seed, i).isEqualTo(before);
        }
        default -> {
          var txn = TxnRequest.newBuilder();
          random
              .ints(1 + random.nextInt(3), 0, 10)
              .distinct()
              .forEach(key -> txn.addSuccess(change(random, "" + key)));
          etcd.txn(txn);
        }
      }
    }
  }

  @Test
  void autoCompactionRetainsOneHour() {
    etcd.put("a", "1");
    etcd.put("a", "2");
    etcd.loop().advance(Duration.ofMinutes(5));
    etcd.put("a", "3");
    for (int i = 0; i < 11; i++) {
      etcd.loop().advance(Duration.ofMinutes(5));
    }
    assertThat(etcd.allAt(2)).containsExactly("a=1");
    etcd.loop().advance(Duration.ofMinutes(5));
    assertThat(etcd.range(rangeAll().setRevision(2)).refusal()).isEqualTo(EtcdError.COMPACTED);
    assertThat(etcd.allAt(3)).containsExactly("a=2");
  }

  private static RequestOp.Builder change(Random random, String key) {
    return random.nextInt(3) == 0
        ? op(EtcdFixture.deleteRequest(key))
        : op(putRequest(key, "" + random.nextInt()));
  }

  /// Every readable revision and every watchable event.
  private List<Object> history(long until) {
    var all = new ArrayList<Object>();
    long first = until;
    for (long revision = until; revision > 0; revision--) {
      var response = etcd.range(rangeAll().setRevision(revision));
      if (response.refusal() != null) {
        break;
      }
      first = revision;
      all.add(response.message().getKvsList().stream().map(KeyValue::toString).toList());
    }
    all.addAll(
        etcd.watch(
                WatchCreateRequest.newBuilder()
                    .setKey(bytes("0"))
                    .setRangeEnd(EtcdFixture.ALL)
                    .setStartRevision(first)
                    .setPrevKv(true))
            .events());
    return all;
  }
}
