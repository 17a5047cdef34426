package dev.cairn.it.txn;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.Replica;
import java.nio.charset.StandardCharsets;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.UnsafeDestroyRangeRequest;
import kvproto.kvrpcpb.UnsafeDestroyRangeResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Destroys a range as TiDB does for a dropped table: on every store, without a Region context.
final class UnsafeDestroyRangeIT {

  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(
          RealCluster.withStores(3)
              // No request is retried here, so no pause may cause an election.
              .storeSettings("raftstore.raft-election-timeout-ticks=240")
              .inProcess());

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /// The key in the memcomparable encoding that transactions use.
  private static ByteString encoded(String key) {
    return ByteString.copyFrom(MemComparable.encode(key.getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void theRangeIsDeletedOnEveryStoreThatGetsTheRequest() {
    var cluster = CLUSTER.cluster();
    var leader = cluster.replica(cluster.awaitLeader(ByteString.EMPTY), ByteString.EMPTY);
    for (String key : new String[] {"t1", "t2-row1", "t2-row2", "t3"}) {
      put(leader, encoded(key));
    }
    assertThat(leader.get(encoded("t2-row1")).getNotFound()).isFalse();
    for (Replica replica : cluster.replicas(ByteString.EMPTY)) {
      var response =
          replica
              .stub()
              .unsafeDestroyRange(
                  UnsafeDestroyRangeRequest.newBuilder()
                      .setStartKey(bytes("t2"))
                      .setEndKey(bytes("t3"))
                      .build());
      assertThat(response).isEqualTo(UnsafeDestroyRangeResponse.getDefaultInstance());
      assertThat(replica.get(encoded("t2-row1")).getNotFound()).isTrue();
      assertThat(replica.get(encoded("t2-row2")).getNotFound()).isTrue();
      assertThat(replica.get(encoded("t1")).getNotFound()).isFalse();
      assertThat(replica.get(encoded("t3")).getNotFound()).isFalse();
    }
  }

  private static void put(Replica leader, ByteString key) {
    var response =
        leader
            .stub()
            .rawPut(
                RawPutRequest.newBuilder()
                    .setContext(leader.leaderContext())
                    .setKey(key)
                    .setValue(key)
                    .build());
    assertThat(response.hasRegionError()).isFalse();
    assertThat(response.getError()).isEmpty();
  }
}
