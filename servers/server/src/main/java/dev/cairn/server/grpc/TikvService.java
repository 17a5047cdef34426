package dev.cairn.server.grpc;

import com.google.protobuf.Message;
import dev.cairn.base.env.Clock;
import dev.cairn.server.admission.StoreAdmission;
import dev.cairn.server.grpc.access.ErrorResponses;
import dev.cairn.server.handler.ClientObserver;
import dev.cairn.server.handler.MeteredHandler;
import dev.cairn.server.handler.RequestLimiter;
import dev.cairn.server.handler.Rpc;
import dev.cairn.server.region.HealthFeedbackSource;
import io.grpc.BindableService;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import kvproto.raft_serverpb.Done;
import kvproto.raft_serverpb.RaftMessage;
import kvproto.raft_serverpb.SnapshotChunk;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.BatchCommandsResponse;
import kvproto.tikvpb.BatchRaftMessage;
import kvproto.tikvpb.TikvGrpc;

/// Implements `tikvpb.Tikv`: the given rows of the RPC table, unary and in BatchCommands, and the
/// Raft streams between stores. Other methods return UNIMPLEMENTED.
public final class TikvService implements TikvGrpc.AsyncService, BindableService {
  private final Map<String, RpcEndpoint<?, ?>> endpoints = new HashMap<>();
  private final RaftInbound raft;
  private final ClusterIdCheck cluster;
  private final LoadTracking load;
  private final UndeterminedCommits undetermined = new UndeterminedCommits();
  private final BatchCommandsDispatcher batchCommands;
  private final Consumer<RuntimeException> onUnexpected;

  /// Tracks and reports the store's load.
  ///
  /// @param percent 0 to 100, reported to BatchCommands clients
  /// @param responseQuota the quota of unsent responses
  /// @param feedback the slow score, reported to the same clients
  /// @param inFlight requests that wait for a response
  /// @param clock times the feedback
  public record LoadTracking(
      IntSupplier percent,
      ResponseMemoryQuota responseQuota,
      HealthFeedbackSource feedback,
      InFlightRequests inFlight,
      Clock clock,
      RequestLimiter limiter,
      ClientObserver clients,
      StoreAdmission admission,
      MeteredHandler.Dependencies memory) {}

  /// @param onUnexpected receives exceptions that a request threw; the request fails with INTERNAL
  public TikvService(
      long clusterId,
      List<Rpc.Bound<?, ?>> rpcs,
      RaftInbound raft,
      GrpcMetrics metrics,
      LoadTracking load,
      Consumer<RuntimeException> onUnexpected) {
    this.raft = raft;
    this.cluster = new ClusterIdCheck(clusterId);
    this.load = load;
    this.onUnexpected = onUnexpected;
    rpcs.forEach(rpc -> register(rpc, metrics));
    this.batchCommands = new BatchCommandsDispatcher(endpoints.values(), load);
  }

  private <Q extends Message, R extends Message> void register(
      Rpc.Bound<Q, R> bound, GrpcMetrics metrics) {
    var rpc = bound.rpc();
    var timer = metrics.timer(bound.handler().name(), rpc, emptyResponse(rpc));
    var handler = MeteredHandler.of(bound, load.memory(), load.admission(), emptyResponse(rpc));
    endpoints.put(
        rpc.method().getName(),
        new RpcEndpoint<>(rpc, handler, timer, cluster, load, onUnexpected, emptyResponse(rpc)));
  }

  /// The prototype of an RPC's responses.
  @SuppressWarnings("unchecked") // a row has the types of the method that it names
  public static <R extends Message> R emptyResponse(Rpc<?, ?, R> rpc) {
    var method =
        TikvGrpc.getServiceDescriptor().getMethods().stream()
            .filter(candidate -> rpc.method().getName().equals(candidate.getBareMethodName()))
            .findAny()
            .orElseThrow();
    return (R) ErrorResponses.prototype(method.getResponseMarshaller());
  }

  @Override
  public ServerServiceDefinition bindService() {
    var service = ServerServiceDefinition.builder(TikvGrpc.getServiceDescriptor());
    for (var method : TikvGrpc.bindService(this).getMethods()) {
      var endpoint = endpoints.get(method.getMethodDescriptor().getBareMethodName());
      if (endpoint == null) {
        service.addMethod(method);
      } else {
        service.addMethod(unary(method, endpoint));
      }
    }
    return service.build();
  }

  @SuppressWarnings("unchecked") // a row's handler has the types of the method that it names
  private <Q extends Message, R extends Message> ServerMethodDefinition<Q, R> unary(
      ServerMethodDefinition<?, ?> method, RpcEndpoint<Q, R> endpoint) {
    ServerCalls.UnaryMethod<Q, R> call =
        (request, observer) -> {
          var responder =
              new UnaryResponder<>(request, observer, load.responseQuota(), undetermined);
          Status refused = endpoint.serve(request, responder);
          if (refused != null) {
            observer.onError(refused.asRuntimeException());
          }
        };
    return ClientWorkarounds.addTo(
        ((ServerMethodDefinition<Q, R>) method)
            .withServerCallHandler(ServerCalls.asyncUnaryCall(call)));
  }

  @Override
  public StreamObserver<BatchCommandsRequest> batchCommands(
      StreamObserver<BatchCommandsResponse> observer) {
    return batchCommands.open((ServerCallStreamObserver<BatchCommandsResponse>) observer);
  }

  /// Ends each BatchCommands stream once its commands are answered; see `StreamDrain`. Blocks until
  /// all have ended, for at most `timeout`.
  public void drainStreams(Duration timeout) {
    batchCommands.drain().completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS).join();
  }

  @Override
  public StreamObserver<RaftMessage> raft(StreamObserver<Done> done) {
    return raft.raft(done);
  }

  @Override
  public StreamObserver<BatchRaftMessage> batchRaft(StreamObserver<Done> done) {
    return raft.batchRaft(done);
  }

  @Override
  public StreamObserver<SnapshotChunk> snapshot(StreamObserver<Done> done) {
    return raft.snapshot(done);
  }
}
