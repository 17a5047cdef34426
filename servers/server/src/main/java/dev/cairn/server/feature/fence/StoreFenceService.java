package dev.cairn.server.feature.fence;

import dev.cairn.server.grpc.UnaryCalls;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import kvproto.cairnpb.StoreFencesGrpc;
import kvproto.cairnpb.SyncFencesRequest;
import kvproto.cairnpb.SyncFencesResponse;
import org.jspecify.annotations.Nullable;

/// Implements `cairnpb.StoreFences`. Thread-safe.
final class StoreFenceService extends StoreFencesGrpc.StoreFencesImplBase {
  private final long clusterId;
  private final FenceGuard guard;
  private volatile @Nullable FenceFollower follower;

  StoreFenceService(long clusterId, FenceGuard guard) {
    this.clusterId = clusterId;
    this.guard = guard;
  }

  void attach(FenceFollower started) {
    follower = started;
  }

  @Override
  public void syncFences(SyncFencesRequest request, StreamObserver<SyncFencesResponse> out) {
    var started = follower;
    if (started == null) {
      UnaryCalls.fail(out, Status.UNAVAILABLE, "the store is starting");
    } else if (request.getClusterId() != clusterId || request.getStoreId() != started.store()) {
      UnaryCalls.fail(out, Status.FAILED_PRECONDITION, "another store has this address");
    } else if (guard.isReady() && guard.fences().getRevision() >= request.getRevision()) {
      respond(out);
    } else {
      var _ =
          started
              .refresh()
              .whenComplete((_, failure) -> {
                if (failure == null) {
                  respond(out);
                } else {
                  UnaryCalls.fail(
                      out, Status.UNAVAILABLE, "the store cannot get the fences from PD");
                }
              });
    }
  }

  private void respond(StreamObserver<SyncFencesResponse> out) {
    UnaryCalls.respond(
        out,
        SyncFencesResponse.newBuilder()
            .setEnforcedRevision(guard.enforcedRevision())
            .setKnownRevision(guard.fences().getRevision())
            .build());
  }
}
