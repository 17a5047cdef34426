package dev.cairn.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionError;
import java.nio.charset.StandardCharsets;
import kvproto.kvrpcpb.UnsafeDestroyRangeRequest;
import kvproto.kvrpcpb.UnsafeDestroyRangeResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UnsafeDestroyRangeTest {
  @AutoClose("closeAndCheck")
  private GrpcTestServer served = new GrpcTestServer();

  private UnsafeDestroyRangeResponse send(String start, String end) {
    return served
        .client()
        .unsafeDestroyRange(
            UnsafeDestroyRangeRequest.newBuilder()
                .setStartKey(GrpcTestServer.bytes(start))
                .setEndKey(GrpcTestServer.bytes(end))
                .build());
  }

  private static Key encoded(String key) {
    return Key.of(MemComparable.encode(key.getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void keysAreEncodedAndNoRegionIsRequired() {
    assertThat(send("t1", "t2")).isEqualTo(UnsafeDestroyRangeResponse.getDefaultInstance());
    assertThat(served.destroyer.asked).containsExactly(new KeyRange(encoded("t1"), encoded("t2")));
  }

  @ParameterizedTest
  @CsvSource({"'',b", "a,''", "'',''", "b,a"})
  void openAndReversedRangesAreRefused(String start, String end) {
    assertThat(send(start, end).getError()).contains("unsafe_destroy_range");
    assertThat(served.destroyer.asked).isEmpty();
  }

  @Test
  void anEmptyRangeIsANoOp() {
    assertThat(send("a", "a")).isEqualTo(UnsafeDestroyRangeResponse.getDefaultInstance());
    assertThat(served.destroyer.asked).isEmpty();
  }

  @Test
  void aFailureIsReported() {
    served.destroyer.error = new RegionError.ServerBusy("too much", 50);
    var response = send("a", "b");
    assertThat(response.getError()).contains("too much");
    assertThat(response.getRegionError().getServerIsBusy().getReason()).isEqualTo("too much");
  }

  @ParameterizedTest
  @CsvSource({"xabc1,xabc2", "xabc,xabd", "rabc1,rabd", "t1,t2", "t1,u", "m,n"})
  void inApiV2ARangeLiesWithinOneKeyspace(String start, String end) {
    inApiV2();
    assertThat(send(start, end).getError()).isEmpty();
    assertThat(served.destroyer.asked).containsExactly(new KeyRange(encoded(start), encoded(end)));
  }

  @ParameterizedTest
  @CsvSource({"xabc1,xabd1", "xabc1,xabe", "rabc,xabc", "x,y", "m,t1", "t1,u1", "a,b", "xab,xac"})
  void inApiV2ARangeAcrossKeyspacesIsRefused(String start, String end) {
    inApiV2();
    assertThat(send(start, end).getError()).contains("one keyspace");
    assertThat(served.destroyer.asked).isEmpty();
  }

  private void inApiV2() {
    served.close();
    served = new GrpcTestServer(RawFormat.V2);
  }
}
