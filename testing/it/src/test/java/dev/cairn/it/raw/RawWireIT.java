package dev.cairn.it.raw;

import static dev.cairn.it.cluster.TransientErrors.routed;
import static dev.cairn.it.cluster.TransientErrors.thrownBy;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.RepeatIfDisturbed;
import dev.cairn.it.cluster.Replica;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.ImportRequest;
import kvproto.kvrpcpb.KeyRange;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.RawBatchPutRequest;
import kvproto.kvrpcpb.RawBatchScanRequest;
import kvproto.kvrpcpb.RawDeleteRangeRequest;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.RawPutResponse;
import kvproto.kvrpcpb.RawScanRequest;
import kvproto.metapb.Peer;
import kvproto.metapb.RegionEpoch;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.BatchCommandsResponse;
import kvproto.tikvpb.TikvGrpc;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests the raw API with direct RPCs: features that the official Java client lacks, and invalid
/// requests. Each invalid request gets its exact error, and the store keeps serving.
final class RawWireIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.inProcess(3);

  private static final int KEY_BYTES_MAX = 8 << 10;
  private static final int ENTRY_BYTES_MAX = 8 << 20;

  @RegisterExtension
  final RepeatIfDisturbed repeat = new RepeatIfDisturbed(CLUSTER, this::findTheLeader);

  private Replica leader;

  private void findTheLeader() {
    var cluster = CLUSTER.cluster();
    leader = cluster.replica(cluster.awaitLeader(ByteString.EMPTY), ByteString.EMPTY);
  }

  @Test
  void columnFamiliesAreIndependent() {
    for (String family : List.of("default", "write", "lock")) {
      put("family-key", "in " + family, family);
    }
    put("family-key", "in the default one again", "");
    assertThat(get("family-key", "")).isEqualTo("in the default one again");
    assertThat(get("family-key", "default")).isEqualTo("in the default one again");
    assertThat(get("family-key", "write")).isEqualTo("in write");
    assertThat(get("family-key", "lock")).isEqualTo("in lock");
  }

  @Test
  void reverseScansReturnDescendingKeys() {
    for (int i = 0; i < 10; i++) {
      put("down-" + i, "value " + i, "");
    }
    var down =
        RawScanRequest.newBuilder()
            .setContext(leader.leaderContext())
            .setStartKey(bytes("down-8"))
            .setEndKey(bytes("down-3"))
            .setLimit(3)
            .setReverse(true);
    assertThat(routed(leader.stub().rawScan(down.build())).getKvsList())
        .extracting(KvPair::getKey)
        .containsExactly(bytes("down-7"), bytes("down-6"), bytes("down-5"));
    assertThat(routed(leader.stub().rawScan(down.setLimit(100).build())).getKvsList())
        .extracting(KvPair::getKey)
        .containsExactly(
            bytes("down-7"), bytes("down-6"), bytes("down-5"), bytes("down-4"), bytes("down-3"));
  }

  @Test
  void severalRangesAreScannedAtTheServer() {
    for (int i = 0; i < 10; i++) {
      put("ranges-" + i, "value " + i, "");
    }
    var request =
        RawBatchScanRequest.newBuilder()
            .setContext(leader.leaderContext())
            .addRanges(range("ranges-0", "ranges-2"))
            .addRanges(range("ranges-5", "ranges-9"))
            .setEachLimit(3)
            .setKeyOnly(true)
            .build();
    var found = routed(leader.stub().rawBatchScan(request)).getKvsList();
    assertThat(found)
        .extracting(KvPair::getKey)
        .containsExactlyElementsOf(
            Stream.of("ranges-0", "ranges-1", "ranges-5", "ranges-6", "ranges-7")
                .map(RawWireIT::bytes)
                .toList());
    assertThat(found).allMatch(pair -> pair.getValue().isEmpty());
  }

  @Test
  void commandsComeInBatchesOnOneStream() {
    var responses = new ResponseCollector();
    var stream =
        TikvGrpc.newStub(CLUSTER.cluster().channels().to(leader.address()))
            .batchCommands(responses);
    int count = 200;
    var puts = BatchCommandsRequest.newBuilder();
    for (int i = 0; i < count; i++) {
      puts.addRequestIds(i + 1)
          .addRequests(
              BatchCommandsRequest.Request.newBuilder()
                  .setRawPut(
                      RawPutRequest.newBuilder()
                          .setContext(leader.leaderContext())
                          .setKey(bytes("batched-" + i))
                          .setValue(bytes("value " + i))));
    }
    stream.onNext(puts.build());
    responses.await(count);
    // A get must not miss the value of a put that got a routing error.
    responses.received.forEach(
        batch -> batch.getResponsesList().forEach(response -> routed(response.getRawPut())));
    var gets = BatchCommandsRequest.newBuilder();
    for (int i = 0; i < count; i++) {
      gets.addRequestIds(1_000 + i)
          .addRequests(
              BatchCommandsRequest.Request.newBuilder()
                  .setRawGet(
                      RawGetRequest.newBuilder()
                          .setContext(leader.leaderContext())
                          .setKey(bytes("batched-" + i))));
    }
    stream.onNext(gets.build());
    responses.await(2 * count);
    stream.onCompleted();
    int read = 0;
    for (BatchCommandsResponse response : responses.received) {
      for (int i = 0; i < response.getRequestIdsCount(); i++) {
        long id = response.getRequestIds(i);
        if (id >= 1_000) {
          var got = routed(response.getResponses(i).getRawGet());
          assertThat(got.getValue()).as("%s", got).isEqualTo(bytes("value " + (id - 1_000)));
          read++;
        } else {
          assertThat(response.getResponses(i).getRawPut().hasRegionError()).isFalse();
        }
      }
    }
    assertThat(read).isEqualTo(count);
  }

  @Test
  void followersServeOnlyReplicaReads() {
    put("followed", "value", "");
    for (Replica replica : CLUSTER.cluster().replicas(ByteString.EMPTY)) {
      assertThat(routed(replica.get(bytes("followed"))).getValue()).isEqualTo(bytes("value"));
      if (!replica.peer().equals(leader.peer())) {
        var request = RawGetRequest.newBuilder().setKey(bytes("followed"));
        var refused = replica.stub().rawGet(request.setContext(replica.leaderContext()).build());
        var named = refused.getRegionError().getNotLeader().getLeader();
        if (!named.equals(leader.peer())) {
          // After an election, one of the two peers gives a routing error.
          routed(refused);
          routed(leader.stub().rawGet(request.setContext(leader.leaderContext()).build()));
        }
        assertThat(named).isEqualTo(leader.peer());
        assertThat(refused.getValue()).isEmpty();
      }
    }
  }

  @Test
  void theLongestKeyPassesAndALongerOneIsRefused() {
    var longest = "k".repeat(KEY_BYTES_MAX);
    put(longest, "value", "");
    assertThat(get(longest, "")).isEqualTo("value");
    var response = rawPut(putRequest(leader.leaderContext(), longest + "k", "v", ""));
    assertThat(response.getError()).contains("8193").contains("8192");
    assertThat(response.hasRegionError()).isFalse();
  }

  @Test
  void writesLargerThanARaftEntryAreRefused() {
    var value = ByteString.copyFrom(new byte[ENTRY_BYTES_MAX + 1]);
    var put =
        RawPutRequest.newBuilder()
            .setContext(leader.leaderContext())
            .setKey(bytes("too large"))
            .setValue(value)
            .build();
    var error = rawPut(put).getRegionError();
    assertThat(error.getRaftEntryTooLarge().getRegionId()).isEqualTo(leader.region().getId());
    assertThat(error.getRaftEntryTooLarge().getEntrySize()).isGreaterThan(ENTRY_BYTES_MAX);
    assertThat(error.getMessage()).isNotEmpty();

    var batch = RawBatchPutRequest.newBuilder().setContext(leader.leaderContext());
    var megabyte = ByteString.copyFrom(new byte[1 << 20]);
    for (int i = 0; i < 9; i++) {
      batch.addPairs(KvPair.newBuilder().setKey(bytes("too many " + i)).setValue(megabyte));
    }
    var refused = routed(leader.stub().rawBatchPut(batch.build()));
    assertThat(refused.getRegionError().hasRaftEntryTooLarge()).isTrue();
    assertThat(get("too large", "")).isNull();
    assertThat(get("too many 0", "")).isNull();
  }

  @Test
  void invalidColumnFamilyApiVersionTtlAndRangeGetErrorMessages() {
    assertThat(rawPut(putRequest(leader.leaderContext(), "k", "v", "sofa")).getError())
        .contains("sofa");
    var v2 = leader.leaderContext().toBuilder().setApiVersion(APIVersion.V2).build();
    assertThat(rawPut(putRequest(v2, "rk", "v", "")).getError()).contains("V2");
    var withTtl = putRequest(leader.leaderContext(), "k", "v", "").toBuilder().setTtl(60).build();
    assertThat(rawPut(withTtl).getError()).contains("ttl");
    var backwards =
        RawDeleteRangeRequest.newBuilder()
            .setContext(leader.leaderContext())
            .setStartKey(bytes("z"))
            .setEndKey(bytes("a"))
            .build();
    assertThat(routed(leader.stub().rawDeleteRange(backwards)).getError()).isNotEmpty();
  }

  @Test
  void requestsForAnotherClusterAreRefused() {
    long id = CLUSTER.cluster().pdView().header().getClusterId();
    var own = leader.leaderContext().toBuilder().setClusterId(id).build();
    assertThat(rawPut(putRequest(own, "k", "v", "")).hasRegionError()).isFalse();
    var other = leader.leaderContext().toBuilder().setClusterId(id + 1).build();
    assertThat(thrownBy(() -> rawPut(putRequest(other, "k", "v", "")), "cluster"))
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining(Long.toUnsignedString(id + 1))
        .hasMessageContaining("cluster");
  }

  @Test
  void regionErrorsFollowTheirPrecedence() {
    var region = leader.region().getId();
    var peer = leader.peer();
    var elsewhere = peer.toBuilder().setStoreId(999).build();
    var unknownPeer = peer.toBuilder().setId(999_999).build();
    var epoch = leader.region().getRegionEpoch();
    var older = epoch.toBuilder().setVersion(epoch.getVersion() - 1).build();
    var newer = epoch.toBuilder().setVersion(epoch.getVersion() + 1).build();

    assertThat(errorOf(999, elsewhere, older).getStoreNotMatch().getRequestStoreId())
        .isEqualTo(999);
    assertThat(errorOf(999, unknownPeer, older).getRegionNotFound().getRegionId()).isEqualTo(999);
    assertThat(errorOf(region, unknownPeer, older).getMismatchPeerId().getRequestPeerId())
        .isEqualTo(999_999);
    for (RegionEpoch wrong : List.of(older, newer)) {
      var mismatch = errorOf(region, peer, wrong);
      assertThat(mismatch.getEpochNotMatch().getCurrentRegionsList())
          .containsExactly(leader.region());
      assertThat(mismatch.getMessage()).isNotEmpty();
    }
  }

  @Test
  void anEmptyRequestIsRefusedAndTheStoreKeepsServing() {
    var response = leader.stub().rawGet(RawGetRequest.getDefaultInstance());
    assertThat(response.hasRegionError()).isTrue();
    assertThat(response.getRegionError().getMessage()).isNotEmpty();
    put("after nonsense", "value", "");
    assertThat(get("after nonsense", "")).isEqualTo("value");
  }

  @Test
  void unsupportedMethodsReturnUnimplemented() {
    var request = ImportRequest.getDefaultInstance();
    assertThat(thrownBy(() -> leader.stub().kvImport(request), "UNIMPLEMENTED"))
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNIMPLEMENTED));
  }

  private Error errorOf(long region, Peer peer, RegionEpoch epoch) {
    var context =
        Context.newBuilder().setRegionId(region).setPeer(peer).setRegionEpoch(epoch).build();
    return rawPut(putRequest(context, "k", "v", "")).getRegionError();
  }

  private RawPutResponse rawPut(RawPutRequest request) {
    return routed(leader.stub().rawPut(request));
  }

  private void put(String key, String value, String family) {
    var response = rawPut(putRequest(leader.leaderContext(), key, value, family));
    assertThat(response.hasRegionError()).as("%s", response).isFalse();
    assertThat(response.getError()).isEmpty();
  }

  private @Nullable String get(String key, String family) {
    var request =
        RawGetRequest.newBuilder()
            .setContext(leader.leaderContext())
            .setKey(bytes(key))
            .setCf(family)
            .build();
    var response = routed(leader.stub().rawGet(request));
    assertThat(response.hasRegionError()).as("%s", response).isFalse();
    return response.getNotFound() ? null : response.getValue().toStringUtf8();
  }

  private static RawPutRequest putRequest(
      Context context, String key, String value, String family) {
    return RawPutRequest.newBuilder()
        .setContext(context)
        .setKey(bytes(key))
        .setValue(bytes(value))
        .setCf(family)
        .build();
  }

  private static KeyRange range(String start, String end) {
    return KeyRange.newBuilder().setStartKey(bytes(start)).setEndKey(bytes(end)).build();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /// Collects the responses of a BatchCommands stream.
  private static final class ResponseCollector implements StreamObserver<BatchCommandsResponse> {
    final Queue<BatchCommandsResponse> received = new ConcurrentLinkedQueue<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

    @Override
    public void onNext(BatchCommandsResponse response) {
      received.add(response);
    }

    @Override
    public void onError(Throwable failure) {
      failures.add(failure);
    }

    @Override
    public void onCompleted() {}

    void await(int responses) {
      RealCluster.awaiting(responses + " responses")
          .until(() -> !failures.isEmpty() || count() == responses);
      if (!failures.isEmpty()) {
        throw new IllegalStateException("the stream failed", failures.peek());
      }
    }

    private int count() {
      return received.stream().mapToInt(BatchCommandsResponse::getRequestIdsCount).sum();
    }
  }
}
