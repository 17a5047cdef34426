package dev.cairn.server.grpc;

import static dev.cairn.server.grpc.GrpcTestServer.bytes;
import static dev.cairn.server.grpc.GrpcTestServer.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.engine.replicated.RawFormat;
import io.grpc.StatusException;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.RawBatchPutRequest;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
final class RequestDecodingTest {
  @AutoClose private final GrpcTestServer store = GrpcTestServer.withExtensions(RawFormat.V1);

  private TikvGrpc.TikvBlockingV2Stub calls(String compression) {
    return TikvGrpc.newBlockingV2Stub(store.channel)
        .withCompression(compression)
        .withDeadlineAfter(2, TimeUnit.MINUTES);
  }

  /// 8 MiB on the wire, and hundreds once decoded.
  private static RawBatchPutRequest manyEmptyPairs() {
    return RawBatchPutRequest.newBuilder()
        .setContext(context())
        .addAllPairs(Collections.nCopies(4 << 20, KvPair.getDefaultInstance()))
        .build();
  }

  private static RawPutRequest put(ByteString value) {
    return RawPutRequest.newBuilder()
        .setContext(context())
        .setKey(bytes("k"))
        .setValue(value)
        .build();
  }

  @ParameterizedTest
  @ValueSource(strings = {"identity", "gzip"})
  void aRequestThatDecodesToTooManyObjectsIsRefusedAndALargeValueIsNot(String compression)
      throws StatusException {
    assertThatThrownBy(() -> calls(compression).rawBatchPut(manyEmptyPairs()))
        .hasMessageStartingWith("RESOURCE_EXHAUSTED")
        .hasMessageMatching(".*too many fields.*limit of \\d+ bytes for tikvpb.Tikv/RawBatchPut.*");
    var value = bytes("0123456789".repeat(100_000));
    assertThat(calls(compression).rawPut(put(value)).hasRegionError()).isFalse();
    var get = RawGetRequest.newBuilder().setContext(context()).setKey(bytes("k")).build();
    assertThat(calls(compression).rawGet(get).getValue()).isEqualTo(value);
  }

  @Test
  void aStreamEndsWithTheSameError() throws StatusException, InterruptedException {
    var batch = BatchCommandsRequest.newBuilder().addRequestIds(1);
    batch.addRequestsBuilder().setRawBatchPut(manyEmptyPairs());
    var stream = calls("identity").batchCommands();
    stream.write(batch.build());
    assertThatThrownBy(stream::read)
        .hasMessageStartingWith("RESOURCE_EXHAUSTED")
        .hasMessageContaining("too many fields");
  }

  @Test
  void aCompressedRequestOverTheLimitIsToldTheLimit() {
    var value = ByteString.copyFrom(new byte[GrpcTestServer.MESSAGE_BYTES_MAX + 1]);
    assertThatThrownBy(() -> calls("gzip").rawPut(put(value)))
        .hasMessageStartingWith("RESOURCE_EXHAUSTED")
        .hasMessageContaining(Integer.toString(GrpcTestServer.MESSAGE_BYTES_MAX));
  }
}
