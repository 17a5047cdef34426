package dev.cairn.client;

import com.google.protobuf.Empty;
import com.google.protobuf.Int32Value;
import dev.cairn.rpc.testing.FakeServer;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import kvproto.kvrpcpb.RawBatchPutResponse;
import kvproto.kvrpcpb.RawPutResponse;
import kvproto.kvrpcpb.ScanLockRequest;
import kvproto.kvrpcpb.ScanLockResponse;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.BatchCommandsRequest.Request;
import kvproto.tikvpb.BatchCommandsResponse;
import kvproto.tikvpb.BatchCommandsResponse.Response;
import kvproto.tikvpb.TikvGrpc;
import org.jspecify.annotations.Nullable;

/// A store whose responses to batched requests are scripted.
final class FakeStore extends TikvGrpc.TikvImplBase {
  final List<Request> requests = new CopyOnWriteArrayList<>();
  final List<Integer> batchSizes = new CopyOnWriteArrayList<>();

  /// Returns null for no response, or throws `StatusRuntimeException` to end the stream.
  volatile Function<Request, @Nullable Response> script = FakeStore::success;

  volatile boolean answersHealthChecks = true;

  /// No request is answered before this many have arrived in all.
  volatile int requestsBeforeResponses;

  private final Queue<Runnable> held = new ConcurrentLinkedQueue<>();

  /// Responds to nothing from now on.
  void hang() {
    script = _ -> null;
    answersHealthChecks = false;
  }

  /// The value of every raw key is the key itself.
  static Response success(Request request) {
    var response = Response.newBuilder();
    switch (request.getCmdCase()) {
      case RAWGET -> response.getRawGetBuilder().setValue(request.getRawGet().getKey());
      case RAWPUT -> response.setRawPut(RawPutResponse.getDefaultInstance());
      case RAWBATCHPUT -> response.setRawBatchPut(RawBatchPutResponse.getDefaultInstance());
      case PREWRITE ->
          response.getPrewriteBuilder().setOnePcCommitTs(request.getPrewrite().getMinCommitTs());
      default -> throw new AssertionError("not expected: " + request);
    }
    return response.build();
  }

  static Response failedPut(Error.Builder error) {
    return Response.newBuilder()
        .setRawPut(RawPutResponse.newBuilder().setRegionError(error))
        .build();
  }

  @Override
  public StreamObserver<BatchCommandsRequest> batchCommands(
      StreamObserver<BatchCommandsResponse> observer) {
    return FakeServer.onEach(batch -> {
      batchSizes.add(batch.getRequestsCount());
      requests.addAll(batch.getRequestsList());
      if (requests.size() < requestsBeforeResponses) {
        held.add(() -> respond(batch, observer));
        return;
      }
      for (var earlier = held.poll(); earlier != null; earlier = held.poll()) {
        earlier.run();
      }
      respond(batch, observer);
    });
  }

  private void respond(BatchCommandsRequest batch, StreamObserver<BatchCommandsResponse> observer) {
    try {
      // In reverse, so that the client must match responses by id.
      for (int i = batch.getRequestsCount() - 1; i >= 0; i--) {
        var response = script.apply(batch.getRequests(i));
        if (response != null) {
          observer.onNext(
              BatchCommandsResponse.newBuilder()
                  .addResponses(response)
                  .addRequestIds(batch.getRequestIds(i))
                  .build());
        }
      }
    } catch (StatusRuntimeException end) {
      observer.onError(end);
    }
  }

  @Override
  public void kvScanLock(ScanLockRequest request, StreamObserver<ScanLockResponse> observer) {
    requests.add(Request.newBuilder().setScanLock(request).build());
    FakeServer.respond(observer, ScanLockResponse.getDefaultInstance());
  }

  /// Only a large prewrite has an RPC of its own. It gets no response.
  @Override
  public void kvPrewrite(PrewriteRequest request, StreamObserver<PrewriteResponse> observer) {}

  /// The gRPC health service, with messages of the same encoding.
  ServerServiceDefinition health() {
    var check =
        MethodDescriptor.newBuilder(
                ProtoUtils.marshaller(Empty.getDefaultInstance()),
                ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("grpc.health.v1.Health/Check")
            .build();
    return ServerServiceDefinition.builder("grpc.health.v1.Health")
        .addMethod(
            check,
            ServerCalls.asyncUnaryCall((_, observer) -> {
              if (answersHealthChecks) {
                FakeServer.respond(observer, Int32Value.of(1));
              }
            }))
        .build();
  }
}
