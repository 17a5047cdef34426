package dev.cairn.server.grpc;

import static dev.cairn.server.grpc.GrpcTestServer.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.testing.ManualClock;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.net.status.RequestFailures.Kind;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.trace.ContendedKeys;
import java.time.Duration;
import kvproto.errorpb.Error;
import kvproto.errorpb.FlashbackInProgress;
import kvproto.errorpb.NotLeader;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.ScanResponse;
import org.junit.jupiter.api.Test;

final class FailedRequestsTest {
  @Test
  void refusalsAreCountedAndSuccessesAreNot() {
    try (var server = new GrpcTestServer()) {
      var put =
          RawPutRequest.newBuilder()
              .setContext(GrpcTestServer.context())
              .setKey(bytes("k"))
              .setValue(bytes("v"));
      assertThat(server.client().rawPut(put.build()).getError()).isEmpty();
      assertThat(server.client().rawPut(put.setTtl(60).build()).getError()).contains("ttl");
      put.getContextBuilder().setClusterId(1);
      assertThatThrownBy(() -> server.client().rawPut(put.build())).hasMessageContaining("cluster");
      assertThat(server.grpcMetrics.failures().totals(Kind.ERROR))
          .map(total -> total.getType() + " " + total.getReason() + " " + total.getCount())
          .containsExactlyInAnyOrder("raw_put refused 1", "raw_put invalid_argument 1");
    }
  }

  @Test
  void eachFailureHasItsClassAndReason() {
    var scan = ScanResponse.newBuilder().addPairs(GrpcTestServer.pair("a", "v"));
    var reader = new FailureReader(scan.build());
    assertThat(reader.read(scan.build())).isNull();
    scan.addPairsBuilder().getErrorBuilder().getLockedBuilder().setKey(bytes("b"));
    assertThat(reader.read(scan.build()))
        .isEqualTo(new FailureReader.Failure(Kind.CONTENTION, "locked", bytes("b")));
    scan.setRegionError(Error.newBuilder().setNotLeader(NotLeader.getDefaultInstance()));
    assertThat(reader.read(scan.build()))
        .isEqualTo(new FailureReader.Failure(Kind.ROUTING, "not_leader", bytes("")));
    scan.setRegionError(ErrorMapper.regionError(new RegionError.NoQuorum(1, "")));
    var noQuorum = new FailureReader.Failure(Kind.ERROR, "no_quorum", bytes(""));
    assertThat(reader.read(scan.build())).isEqualTo(noQuorum);
    scan.getRegionErrorBuilder().setMessage("other words");
    assertThat(reader.read(scan.build())).isEqualTo(noQuorum);
    scan.setRegionError(ErrorMapper.regionError(new RegionError.ProposalDropped("")));
    assertThat(reader.read(scan.build()))
        .isEqualTo(new FailureReader.Failure(Kind.ROUTING, "proposal_dropped", bytes("")));
    scan.setRegionError(
        Error.newBuilder().setFlashbackInProgress(FlashbackInProgress.getDefaultInstance()));
    assertThat(reader.read(scan.build()))
        .isEqualTo(new FailureReader.Failure(Kind.ERROR, "flashback_in_progress", bytes("")));
  }

  @Test
  void aContendedKeyIsFoundAmongManyAndThenForgotten() {
    var clock = new ManualClock();
    var keys = new ContendedKeys(clock);
    for (int i = 0; i < 10_000; i++) {
      keys.record(bytes(i % 10 == 0 ? "hot" : "k" + i), 2, "client" + i / 1000);
    }
    assertThat(keys.top().getFirst().getKey()).isEqualTo(bytes("hot"));
    assertThat(keys.top().getFirst().getCount()).isBetween(900L, 1000L);
    assertThat(keys.top().getFirst().getClientsList())
        .containsExactly("client9", "client8", "client7", "client6", "client5");
    clock.advance(Duration.ofMinutes(11));
    assertThat(keys.top()).isEmpty();
  }
}
