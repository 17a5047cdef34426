package dev.cairn.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.store.message.SplitOutcome;
import java.util.List;
import kvproto.kvrpcpb.SplitRegionRequest;
import kvproto.kvrpcpb.SplitRegionResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class SplitRegionTest {
  @AutoClose("closeAndCheck")
  private final GrpcTestServer served = new GrpcTestServer();

  private static SplitRegionRequest.Builder request() {
    return SplitRegionRequest.newBuilder().setContext(GrpcTestServer.context());
  }

  private SplitRegionResponse send(SplitRegionRequest.Builder request) {
    return served.client().splitRegion(request.build());
  }

  @Test
  void rawKeysAreSortedAndDeduplicatedButNotEncoded() {
    send(
        request()
            .setIsRawKv(true)
            .addSplitKeys(GrpcTestServer.bytes("m"))
            .addSplitKeys(GrpcTestServer.bytes("f"))
            .addSplitKeys(GrpcTestServer.bytes("m")));
    assertThat(served.splitting.asked).containsExactly(Key.of("f"), Key.of("m"));
  }

  @Test
  void keysOfTransactionsAreEncoded() {
    send(request().addSplitKeys(GrpcTestServer.bytes("m")));
    assertThat(served.splitting.asked)
        .containsExactly(Key.of(MemComparable.encode(Key.of("m").bytes())));
  }

  @Test
  void theSingleSplitKeyOfOldClientsIsAccepted() {
    send(request().setIsRawKv(true).setSplitKey(GrpcTestServer.bytes("m")));
    assertThat(served.splitting.asked).containsExactly(Key.of("m"));
  }

  @Test
  void theNewRegionsAreReturnedInKeyOrder() {
    var left = region(8, "", "m");
    var right = region(9, "m", "");
    served.splitting.outcome = new SplitOutcome.Done(List.of(left, right));
    var response = send(request().setIsRawKv(true).addSplitKeys(GrpcTestServer.bytes("m")));
    assertThat(response.getRegionsList())
        .containsExactly(RegionCodec.toProto(left), RegionCodec.toProto(right));
    assertThat(response.getLeft()).isEqualTo(RegionCodec.toProto(left));
    assertThat(response.getRight()).isEqualTo(RegionCodec.toProto(right));
    assertThat(response.hasRegionError()).isFalse();
  }

  private static Region region(long id, String start, String end) {
    return new Region(
        id, new KeyRange(Key.of(start), Key.of(end)), new Epoch(1, 2), List.of(ScriptedKv.LEADER));
  }

  @Test
  void invalidSplitKeysAreReported() {
    served.splitting.outcome =
        new SplitOutcome.Refused(new RegionError.BadSplit("split keys must ascend"));
    var response = send(request().setIsRawKv(true).addSplitKeys(GrpcTestServer.bytes("m")));
    assertThat(response.getRegionError().getMessage()).isEqualTo("split keys must ascend");
    assertThat(response.getRegionsList()).isEmpty();
  }
}
