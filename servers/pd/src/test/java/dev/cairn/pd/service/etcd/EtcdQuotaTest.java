package dev.cairn.pd.service.etcd;

import static dev.cairn.pd.service.etcd.EtcdFixture.putRequest;
import static dev.cairn.pd.service.etcd.EtcdFixture.rangeAll;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.stream.Stream;
import kvproto.etcdserverpb.RequestOp;
import kvproto.etcdserverpb.TxnRequest;
import kvproto.etcdserverpb.WatchCreateRequest;
import org.junit.jupiter.api.Test;

/// With a space quota of 32 MiB.
final class EtcdQuotaTest {
  private static final String MEBIBYTE = "v".repeat(1 << 20);

  private final EtcdFixture etcd = new EtcdFixture();

  private static TxnRequest.Builder putAndRead(int reads) {
    var read = RequestOp.newBuilder().setRequestRange(rangeAll()).build();
    return TxnRequest.newBuilder()
        .addSuccess(RequestOp.newBuilder().setRequestPut(putRequest("a", MEBIBYTE)))
        .addAllSuccess(Collections.nCopies(reads, read));
  }

  @Test
  void aTransactionThatWouldReadTooMuchHasNoEffect() {
    assertThat(etcd.txn(putAndRead(100)).refusal()).isEqualTo(EtcdError.RESPONSE_TOO_LARGE);
    assertThat(etcd.get("a")).isNull();
    for (int i = 0; i < 5; i++) {
      assertThat(etcd.txn(putAndRead(20)).refusal()).isNull();
    }
  }

  @Test
  void aFullStoreRefusesPutsAndCanBeReadWhole() {
    int keys = 0;
    while (etcd.put(putRequest("k" + keys, MEBIBYTE)).refusal() != EtcdError.NO_SPACE) {
      keys++;
    }
    assertThat(keys).isEqualTo(32);
    assertThat(etcd.range(rangeAll()).message().getKvsCount()).isEqualTo(keys);
  }

  @Test
  void largeResponsesDoNotPileUpBehindACommit() {
    etcd.put("a", MEBIBYTE);
    etcd.meta.hold();
    var _ = etcd.put(putRequest("b", ""));
    var reads = Stream.generate(() -> etcd.range(rangeAll())).limit(100).toList();
    var small = etcd.range(rangeAll().setKeysOnly(true));
    etcd.meta.release();
    etcd.loop().runReady();
    assertThat(reads.getFirst().message().getCount()).isEqualTo(2);
    assertThat(reads.getLast().refusal()).isEqualTo(EtcdError.TOO_MANY_REQUESTS);
    assertThat(small.message().getCount()).isEqualTo(2);
    assertThat(etcd.range(rangeAll()).refusal()).isNull();
  }

  @Test
  void watchesAreLimitedUntilTheirStreamsClose() {
    var watch = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(MEBIBYTE));
    var streams = Stream.generate(() -> etcd.watch(watch)).limit(4).toList();
    assertThat(streams.getLast().responses.getFirst().getCancelReason()).contains("memory limit");
    streams.getFirst().disconnect();
    assertThat(etcd.watch(watch).responses.getFirst().getCanceled()).isFalse();
  }
}
