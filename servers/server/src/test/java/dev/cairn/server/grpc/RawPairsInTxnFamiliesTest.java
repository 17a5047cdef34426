package dev.cairn.server.grpc;

import static dev.cairn.server.grpc.GrpcTestServer.bytes;
import static dev.cairn.server.grpc.GrpcTestServer.context;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.server.handler.RegionRequests;
import java.util.List;
import kvproto.kvrpcpb.FlashbackToVersionRequest;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.MvccGetByStartTsRequest;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.RawPutResponse;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ScanLockRequest;
import kvproto.kvrpcpb.ScanLockResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// API V1 lets raw clients write to the `lock` and `write` column families. Transactions and GC
/// must skip those pairs.
final class RawPairsInTxnFamiliesTest {
  @AutoClose("closeAndCheck")
  private final GrpcTestServer store = new GrpcTestServer();

  private final TxnRequestSender txn = new TxnRequestSender(store.client(), context());

  @BeforeEach
  void fill() {
    txn.put(10, "1", "d", "f");
    for (var key : List.of("c", "e-is-longer-than-a-timestamp", "x")) {
      rawPut("lock", bytes(key));
      rawPut("write", bytes(key));
    }
  }

  private void rawPut(String family, ByteString key) {
    var request =
        RawPutRequest.newBuilder()
            .setContext(context())
            .setCf(family)
            .setKey(key)
            .setValue(bytes("raw"));
    assertThat(store.client().rawPut(request.build()))
        .isEqualTo(RawPutResponse.getDefaultInstance());
  }

  @Test
  void gcFindsAndResolvesTheRealLocks() {
    // Earlier releases accepted such a key.
    var junk =
        new Mutation.Put(
            ColumnFamily.LOCK, MemComparable.encode(new byte[] {'e'}), new byte[] {'r'});
    store.kv.write(
        RegionRequests.leaderContext(context()), new WriteCommand.Mutate(List.of(junk)), _ -> {});
    txn.prewrite(20, "2", "f");
    var scan = ScanLockRequest.newBuilder().setContext(context()).setMaxVersion(30).build();
    assertThat(store.client().kvScanLock(scan).getLocksList())
        .extracting(LockInfo::getKey)
        .containsExactly(bytes("f"));
    var resolve = ResolveLockRequest.newBuilder().setContext(context()).setStartVersion(20);
    assertThat(store.client().kvResolveLock(resolve.build()).hasError()).isFalse();
    assertThat(store.client().kvScanLock(scan)).isEqualTo(ScanLockResponse.getDefaultInstance());
  }

  @Test
  void scansSkipThemInBothDirections() {
    assertThat(txn.texts(txn.scan("b", 20))).containsExactly("d=1", "f=1");
    assertThat(txn.texts(txn.scan("xx", 20).setEndKey(bytes("b")).setReverse(true)))
        .containsExactly("f=1", "d=1");
  }

  @Test
  void aSearchByStartTsSkipsThem() {
    var request = MvccGetByStartTsRequest.newBuilder().setContext(context()).setStartTs(10);
    assertThat(store.client().mvccGetByStartTs(request.build()).getKey()).isEqualTo(bytes("d"));
  }

  @Test
  void aFlashbackSkipsThem() {
    txn.put(20, "2", "f");
    var request =
        FlashbackToVersionRequest.newBuilder()
            .setContext(context())
            .setStartKey(bytes("b"))
            .setVersion(15)
            .setStartTs(30)
            .setCommitTs(31);
    assertThat(store.client().kvFlashbackToVersion(request.build()).getError()).isEmpty();
    assertThat(txn.get("f", 40).getValue()).isEqualTo(bytes("1"));
  }
}
