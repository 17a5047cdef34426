package dev.cairn.server.trace;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.List;
import kvproto.coprocessor.KeyRange;
import kvproto.coprocessor.Request;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.RawBatchPutRequest;
import kvproto.kvrpcpb.RawScanRequest;
import org.junit.jupiter.api.Test;

final class RequestKeysTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  @Test
  void eachShapeOfRequestHasItsFirstKey() {
    List<Message.Builder> requests =
        List.of(
            GetRequest.newBuilder().setKey(KEY),
            BatchGetRequest.newBuilder().addKeys(KEY),
            RawBatchPutRequest.newBuilder().addPairs(KvPair.newBuilder().setKey(KEY)),
            PrewriteRequest.newBuilder().addMutations(Mutation.newBuilder().setKey(KEY)),
            RawScanRequest.newBuilder().setStartKey(KEY),
            Request.newBuilder().addRanges(KeyRange.newBuilder().setStart(KEY)));

    assertThat(requests).map(request -> RequestKeys.first(request.build())).containsOnly(KEY);
    assertThat(RequestKeys.first(BatchGetRequest.getDefaultInstance())).isEmpty();
  }
}
