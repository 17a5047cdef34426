package dev.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.client.error.UndeterminedException;
import dev.cairn.client.policy.BreakerState;
import dev.cairn.client.policy.CircuitBreakerPolicy;
import dev.cairn.client.policy.ReadMode;
import dev.cairn.rpc.channel.StreamDrain;
import dev.cairn.rpc.testing.FakeServer;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import kvproto.errorpb.Error;
import kvproto.errorpb.NotLeader;
import kvproto.kvrpcpb.RawBatchGetResponse;
import kvproto.kvrpcpb.RawGetResponse;
import kvproto.metapb.Peer;
import kvproto.metapb.StoreLabel;
import kvproto.tikvpb.BatchCommandsRequest.Request;
import kvproto.tikvpb.BatchCommandsResponse.Response;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// One Region with its leader on the first store, and a follower on the second. The timeouts are so
/// long that no call ends by them.
final class StoreFailoverTest {
  private static final Duration NEVER = Duration.ofHours(1);

  @RegisterExtension final FakeCluster cluster = new FakeCluster();

  private final FakeStore first = cluster.store;
  private final FakeStore second = new FakeStore();

  @AutoClose
  private final FakeServer secondServer = new FakeServer(second.bindService(), second.health());

  private volatile boolean secondLeads;

  @BeforeEach
  void addTheSecondStore() {
    var region = FakeCluster.region(1, "", "").toBuilder();
    region.getRegionBuilder().addPeers(Peer.newBuilder().setId(21).setStoreId(2));
    cluster.pd.scannedRegions = List.of(region.build());
    cluster.pd.setStore(2, secondServer.address());
    second.script =
        request -> request.hasRawBatchGet() ? answerProbe() : FakeStore.success(request);
  }

  private Response answerProbe() {
    var response = RawBatchGetResponse.newBuilder();
    if (!secondLeads) {
      response.setRegionError(Error.newBuilder().setNotLeader(NotLeader.getDefaultInstance()));
    }
    return Response.newBuilder().setRawBatchGet(response).build();
  }

  private CairnClient connect(UnaryOperator<CairnClientBuilder> settings) {
    return cluster.connect(builder -> settings.apply(builder.timeout(NEVER).requestTimeout(NEVER)));
  }

  private void label(long store, String zone, String rack) {
    cluster.pd.stores.compute(
        store,
        (_, known) ->
            known.toBuilder()
                .addLabels(StoreLabel.newBuilder().setKey("zone").setValue(zone))
                .addLabels(StoreLabel.newBuilder().setKey("rack").setValue(rack))
                .build());
  }

  private static List<Request> gets(FakeStore store) {
    return store.requests.stream().filter(Request::hasRawGet).toList();
  }

  @Test
  void callsLeaveAFrozenLeaderAndOnlyTheWriteThatWasSentIsUndetermined() {
    var raw = connect(builder -> builder).raw().async();
    raw.get("a").join();
    first.hang();
    second.requests.clear();
    var read = raw.get("a");
    var others = Stream.of("b", "c", "d", "e").map(raw::get).toList();
    var sent = raw.put("sent", "1");
    FakeCluster.until(() -> second.requests.size() >= 2);
    var held = raw.put("held", "1");
    assertThat(read).isNotDone();

    secondLeads = true;
    FakeCluster.until(() -> read.isDone() && sent.isDone() && held.isDone());
    assertThat(read.join()).contains("a");
    assertThat(others).allMatch(other -> other.join().isPresent());
    assertThat(held).isCompleted();
    assertThat(cluster.meters.find("cairn.client.breaker.transitions").counters()).isEmpty();
    assertThatThrownBy(sent::join).hasCauseInstanceOf(UndeterminedException.class);
    assertThat(second.requests)
        .filteredOn(Request::hasRawPut)
        .map(put -> put.getRawPut().getKey().toStringUtf8())
        .containsExactly("held");
  }

  @Test
  void writesThatAStoppingStoreDidNotStartGoElsewhereAndOpenNoBreaker() {
    first.script =
        _ -> {
          throw StreamDrain.end();
        };
    second.script =
        request -> {
          var leader = NotLeader.newBuilder().setLeader(Peer.newBuilder().setId(11).setStoreId(1));
          return first.requests.size() < 10
              ? FakeStore.failedPut(Error.newBuilder().setNotLeader(leader))
              : FakeStore.success(request);
        };
    var client = connect(builder -> builder);
    client.raw().put("a", "1");
    assertThat(first.requests).hasSize(10);
    assertThat(client.breakerStates()).containsEntry(1L, BreakerState.CLOSED);
    assertThat(cluster.meters.find("cairn.client.breaker.transitions").counters()).isEmpty();
  }

  @Test
  void aStoreThatIsNamedAsLeaderAndPassesAHealthCheckNeedNotWaitForItsBreaker() {
    first.script =
        _ -> {
          throw Status.UNAVAILABLE.asRuntimeException();
        };
    var leader = NotLeader.newBuilder().setLeader(Peer.newBuilder().setId(11).setStoreId(1));
    var elsewhere =
        RawGetResponse.newBuilder().setRegionError(Error.newBuilder().setNotLeader(leader));
    second.script =
        _ -> {
          if (first.requests.size() >= 4) {
            first.script = FakeStore::success;
          }
          return Response.newBuilder().setRawGet(elsewhere).build();
        };
    var client = connect(builder -> builder.circuitBreaker(new CircuitBreakerPolicy(3, NEVER)));

    var read = client.raw().async().get("a");
    FakeCluster.until(read::isDone);

    assertThat(read.join()).contains("a");
    assertThat(cluster.meters.find("cairn.client.breaker.transitions").counters()).isNotEmpty();
    assertThat(client.breakerStates()).containsEntry(1L, BreakerState.CLOSED);
  }

  @Test
  void aSlowFollowerReadIsAlsoSentToAnotherReplica() {
    second.script = _ -> null;
    var read = connect(builder -> builder).raw().withReadMode(ReadMode.FOLLOWER).async().get("a");
    FakeCluster.until(read::isDone);
    assertThat(read.join()).contains("a");
    assertThat(gets(first).getFirst().getRawGet().getContext().getPeer().getStoreId()).isEqualTo(1);
  }

  @Test
  void followerReadsGoToTheStoreThatSharesTheMostLeadingLabels() {
    label(1, "east", "r1");
    label(2, "west", "r2");
    var client = connect(builder -> builder.label("zone", "east").label("rack", "r2"));
    var raw = client.raw().withReadMode(ReadMode.FOLLOWER);
    for (int i = 0; i < 20; i++) {
      raw.get("a");
    }
    // A pause of this process may cause a hedged read, whose response may even come first.
    assertThat(gets(first).size()).isGreaterThan(15).isGreaterThan(2 * gets(second).size());
    assertThat(gets(first)).allMatch(get -> get.getRawGet().getContext().getReplicaRead());
  }

  @Test
  void invalidSettingsAreRefused() {
    var builder = CairnClient.builder(cluster.pd.address()).label("zone", "east");
    assertThatThrownBy(() -> builder.label("Zone", "west")).hasMessageContaining("already set");
    assertThatThrownBy(() -> builder.label("rack", ""))
        .hasMessageContaining("needs a key and a value");
    var raw = cluster.connect().raw();
    assertThatThrownBy(() -> raw.withReadMode(ReadMode.STALE))
        .hasMessageContaining("no stale reads");
  }
}
