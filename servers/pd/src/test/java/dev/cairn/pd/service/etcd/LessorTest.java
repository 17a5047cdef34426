package dev.cairn.pd.service.etcd;

import static dev.cairn.pd.service.etcd.EtcdFixture.bytes;
import static dev.cairn.pd.service.etcd.EtcdFixture.deleteRequest;
import static dev.cairn.pd.service.etcd.EtcdFixture.putRequest;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import kvproto.etcdserverpb.WatchCreateRequest;
import org.junit.jupiter.api.Test;

final class LessorTest {
  private final EtcdFixture etcd = new EtcdFixture();

  @Test
  void expiredLeaseDeletesItsKeysInOneRevision() {
    var client = etcd.watch(WatchCreateRequest.newBuilder().setRangeEnd(EtcdFixture.ALL));
    long lease = etcd.grant(10);
    etcd.put(putRequest("b", "").setLease(lease));
    etcd.put(putRequest("a", "").setLease(lease));
    etcd.put("c", "");
    etcd.loop().advance(Duration.ofSeconds(9));
    assertThat(etcd.get("a")).isNotNull();
    etcd.loop().advance(Duration.ofSeconds(1));
    assertThat(etcd.get("a")).isNull();
    assertThat(etcd.get("b")).isNull();
    assertThat(etcd.get("c")).isNotNull();
    assertThat(client.eventsByResponse()).last().isEqualTo("5-a 5-b");
    assertThat(etcd.keepAlive(lease)).isZero();
    assertThat(etcd.revoke(lease)).isEqualTo(EtcdError.LEASE_NOT_FOUND);
  }

  @Test
  void keepAliveRenewsTheLease() {
    long lease = etcd.grant(10);
    etcd.put(putRequest("a", "").setLease(lease));
    for (int i = 0; i < 10; i++) {
      etcd.loop().advance(Duration.ofSeconds(9));
      assertThat(etcd.keepAlive(lease)).isEqualTo(10);
    }
    assertThat(etcd.get("a")).isNotNull();
    etcd.loop().advance(Duration.ofSeconds(3));
    var left = etcd.timeToLive(lease);
    assertThat(left.getTTL()).isEqualTo(7);
    assertThat(left.getGrantedTTL()).isEqualTo(10);
    assertThat(left.getKeysList()).containsExactly(bytes("a"));
  }

  @Test
  void aKeyBelongsToTheLeaseOfItsLastPut() {
    long first = etcd.grant(10);
    long second = etcd.grant(10);
    etcd.put(putRequest("a", "").setLease(first));
    etcd.put(putRequest("b", "").setLease(first));
    etcd.put(putRequest("c", "").setLease(first));
    etcd.put(putRequest("d", "").setLease(first));
    etcd.put(putRequest("a", "").setLease(second));
    etcd.put("b", "");
    etcd.put(putRequest("c", "new").setIgnoreLease(true));
    etcd.delete(deleteRequest("d"));
    assertThat(etcd.timeToLive(first).getKeysList()).containsExactly(bytes("c"));
    assertThat(etcd.revoke(first)).isNull();
    assertThat(etcd.get("c")).isNull();
    assertThat(etcd.get("a")).isNotNull();
    assertThat(etcd.get("b")).isNotNull();
  }

  @Test
  void newLeaderGivesEveryLeaseItsFullTtl() {
    long lease = etcd.grant(10);
    long other = etcd.grant(10);
    etcd.put(putRequest("a", "").setLease(lease));
    assertThat(etcd.revoke(other)).isNull();
    etcd.loop().advance(Duration.ofSeconds(9));
    etcd.changeLeader();
    assertThat(etcd.timeToLive(lease).getTTL()).isEqualTo(10);
    assertThat(etcd.timeToLive(lease).getKeysList()).containsExactly(bytes("a"));
    assertThat(etcd.timeToLive(other).getTTL()).isEqualTo(-1);
    etcd.loop().advance(Duration.ofSeconds(9));
    assertThat(etcd.get("a")).isNotNull();
    etcd.loop().advance(Duration.ofSeconds(1));
    assertThat(etcd.get("a")).isNull();
  }
}
