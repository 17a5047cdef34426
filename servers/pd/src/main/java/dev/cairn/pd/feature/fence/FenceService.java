package dev.cairn.pd.feature.fence;

import dev.cairn.pd.api.grpc.RpcDispatcher;
import dev.cairn.pd.extension.LeaderCore;
import io.grpc.stub.StreamObserver;
import kvproto.cairnpb.ChangeFenceRequest;
import kvproto.cairnpb.ChangeFenceResponse;
import kvproto.cairnpb.FenceHeartbeatRequest;
import kvproto.cairnpb.FenceHeartbeatResponse;
import kvproto.cairnpb.FenceSet;
import kvproto.cairnpb.FencesGrpc;
import kvproto.cairnpb.GetFencesRequest;
import kvproto.cairnpb.GetFencesResponse;

/// The `cairnpb.Fences` service. Thread-safe.
final class FenceService extends FencesGrpc.FencesImplBase {
  private final RpcDispatcher dispatcher;
  private final LeaderCore core;
  private final FenceStore fences;

  FenceService(LeaderCore core, FenceStore fences) {
    this.dispatcher = core.dispatcher();
    this.core = core;
    this.fences = fences;
  }

  @Override
  public void getFences(GetFencesRequest request, StreamObserver<GetFencesResponse> out) {
    dispatcher.respond(
        request.getHeader(),
        out,
        () ->
            GetFencesResponse.newBuilder()
                .setHeader(dispatcher.okHeader())
                .setFences(read())
                .build());
  }

  @Override
  public void changeFence(ChangeFenceRequest request, StreamObserver<ChangeFenceResponse> out) {
    dispatcher.respondOnCommitPool(
        request.getHeader(),
        out,
        () -> {
          long revision =
              fences.change(request.getFence(), request.getRemove(), request.getChangeId());
          // A conflict commits nothing.
          core.requireLease();
          return ChangeFenceResponse.newBuilder()
              .setHeader(dispatcher.okHeader())
              .setRevision(revision)
              .build();
        });
  }

  @Override
  public void fenceHeartbeat(
      FenceHeartbeatRequest request, StreamObserver<FenceHeartbeatResponse> out) {
    if (!request.hasCopy()) {
      dispatcher.respond(request.getHeader(), out, () -> heartbeatResponse(request));
      return;
    }
    dispatcher.respondOnCommitPool(
        request.getHeader(),
        out,
        () -> {
          fences.restore(request.getStoreId(), request.getCopy());
          return heartbeatResponse(request);
        });
  }

  private FenceHeartbeatResponse heartbeatResponse(FenceHeartbeatRequest request) {
    var current = read();
    var response = FenceHeartbeatResponse.newBuilder().setHeader(dispatcher.okHeader());
    if (current.getRevision() != request.getRevision()) {
      response.setFences(current);
    }
    return response.build();
  }

  private FenceSet read() {
    var current = fences.current();
    core.requireLease();
    return current;
  }
}
