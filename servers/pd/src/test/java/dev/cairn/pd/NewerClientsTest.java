package dev.cairn.pd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import kvproto.etcdserverpb.KVGrpc;
import kvproto.etcdserverpb.PutRequest;
import kvproto.meta_storagepb.GetRequest;
import kvproto.meta_storagepb.MetaStorageGrpc;
import kvproto.pdpb.DeleteGlobalGCBarrierRequest;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.GetAllKeyspacesGCStatesRequest;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.QueryRegionRequest;
import kvproto.pdpb.QueryRegionResponse;
import kvproto.pdpb.SetGCBarrierRequest;
import kvproto.pdpb.SetGlobalGCBarrierRequest;
import org.junit.jupiter.api.Test;

/// RPCs that only recent clients use.
final class NewerClientsTest extends PdServerFixture {
  private static <T> StreamObserver<T> into(Queue<T> responses) {
    return new StreamObserver<>() {
      @Override
      public void onNext(T response) {
        responses.add(response);
      }

      @Override
      public void onError(Throwable thrown) {}

      @Override
      public void onCompleted() {}
    };
  }

  @Test
  void queryRegionResolvesManyKeysOnAStream() throws InterruptedException {
    var responses = new LinkedBlockingQueue<QueryRegionResponse>();
    var requested = PDGrpc.newStub(channel).queryRegion(into(responses));
    var any = ByteString.copyFromUtf8("any");
    var request =
        QueryRegionRequest.newBuilder()
            .setHeader(header)
            .addKeys(any)
            .addKeys(ByteString.EMPTY)
            .addPrevKeys(any)
            .addIds(99)
            .build();
    requested.onNext(request);
    assertThat(responses.take().getHeader().getError().getType())
        .isEqualTo(ErrorType.NOT_BOOTSTRAPPED);
    calls.bootstrap(bootstrap());
    requested.onNext(request);
    var found = responses.take();
    var region = bootstrap().getRegion();
    assertThat(found.getKeyIdMapList()).containsExactly(region.getId(), region.getId());
    assertThat(found.getPrevKeyIdMapList()).containsExactly(0L);
    assertThat(found.getRegionsByIdMap()).containsOnlyKeys(region.getId());
    assertThat(found.getRegionsByIdOrThrow(region.getId()).getRegion()).isEqualTo(region);
    requested.onCompleted();
  }

  @Test
  void metaStorageReadsEtcdKeys() {
    var key = ByteString.copyFromUtf8("resource_group/controller");
    var ask = GetRequest.newBuilder().setKey(key).build();
    var settings = MetaStorageGrpc.newBlockingStub(channel);
    assertThat(settings.get(ask).getKvsCount()).isZero();
    var _ =
        KVGrpc.newBlockingStub(channel)
            .put(
                PutRequest.newBuilder()
                    .setKey(key)
                    .setValue(ByteString.copyFromUtf8("{}"))
                    .build());
    assertThat(settings.get(ask).getKvs(0).getValue().toStringUtf8()).isEqualTo("{}");
  }

  @Test
  void globalBarriersAreReportedSeparately() {
    calls.bootstrap(bootstrap());
    var one = SetGlobalGCBarrierRequest.newBuilder().setHeader(header).setBarrierId("backup");
    calls.setGlobalGCBarrier(one.setBarrierTs(15).setTtlSeconds(60).build());
    var other = SetGCBarrierRequest.newBuilder().setHeader(header).setBarrierId("backup");
    calls.setGCBarrier(other.setBarrierTs(16).setTtlSeconds(60).build());
    var all =
        calls.getAllKeyspacesGCStates(
            GetAllKeyspacesGCStatesRequest.newBuilder().setHeader(header).build());
    assertThat(all.getGlobalGcBarriersList())
        .singleElement()
        .satisfies(barrier -> assertThat(barrier.getBarrierTs()).isEqualTo(15));
    assertThat(all.getGcStates(0).getGcBarriersList())
        .singleElement()
        .satisfies(barrier -> assertThat(barrier.getBarrierTs()).isEqualTo(16));
    var delete =
        DeleteGlobalGCBarrierRequest.newBuilder().setHeader(header).setBarrierId("backup").build();
    assertThat(calls.deleteGlobalGCBarrier(delete).getDeletedBarrierInfo().getBarrierId())
        .isEqualTo("backup");
  }
}
