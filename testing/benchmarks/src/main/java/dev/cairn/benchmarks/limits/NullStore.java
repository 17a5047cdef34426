package dev.cairn.benchmarks.limits;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import kvproto.kvrpcpb.RawBatchPutRequest;
import kvproto.kvrpcpb.RawBatchPutResponse;
import kvproto.kvrpcpb.RawGetResponse;
import kvproto.kvrpcpb.RawPutResponse;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.BatchCommandsResponse;
import kvproto.tikvpb.TikvGrpc;

/// Acknowledges raw puts, and answers every raw get with the value of the last put.
final class NullStore extends TikvGrpc.TikvImplBase {
  private volatile ByteString lastValue = ByteString.EMPTY;

  @Override
  public void rawBatchPut(RawBatchPutRequest request, StreamObserver<RawBatchPutResponse> call) {
    NullPd.respond(call, RawBatchPutResponse.getDefaultInstance());
  }

  @Override
  public StreamObserver<BatchCommandsRequest> batchCommands(
      StreamObserver<BatchCommandsResponse> call) {
    return new StreamObserver<>() {
      @Override
      public void onNext(BatchCommandsRequest batch) {
        var responses =
            BatchCommandsResponse.newBuilder().addAllRequestIds(batch.getRequestIdsList());
        batch.getRequestsList().forEach(request -> responses.addResponses(answer(request)));
        call.onNext(responses.build());
      }

      @Override
      public void onError(Throwable failure) {}

      @Override
      public void onCompleted() {
        call.onCompleted();
      }
    };
  }

  private BatchCommandsResponse.Response.Builder answer(BatchCommandsRequest.Request request) {
    var response = BatchCommandsResponse.Response.newBuilder();
    return switch (request.getCmdCase()) {
      case RAWPUT -> {
        lastValue = request.getRawPut().getValue();
        yield response.setRawPut(RawPutResponse.getDefaultInstance());
      }
      case RAWGET -> response.setRawGet(RawGetResponse.newBuilder().setValue(lastValue));
      default ->
          throw new UnsupportedOperationException("the null server has no " + request.getCmdCase());
    };
  }
}
