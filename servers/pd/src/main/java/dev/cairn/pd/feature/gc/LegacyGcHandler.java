package dev.cairn.pd.feature.gc;

import com.google.protobuf.ByteString;
import dev.cairn.pd.api.grpc.RpcDispatcher;
import dev.cairn.pd.extension.TermBuilder;
import dev.cairn.pd.service.keyspace.KeyspaceException;
import dev.cairn.pd.service.safepoint.GcScope;
import dev.cairn.pd.service.safepoint.GcStateManager;
import dev.cairn.pd.service.safepoint.SafePoints;
import io.grpc.Status;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import kvproto.pdpb.GCSafePointV2;
import kvproto.pdpb.GetAllGCSafePointV2Response;
import kvproto.pdpb.GetGCSafePointResponse;
import kvproto.pdpb.GetGCSafePointV2Request;
import kvproto.pdpb.GetGCSafePointV2Response;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.UpdateGCSafePointRequest;
import kvproto.pdpb.UpdateGCSafePointResponse;
import kvproto.pdpb.UpdateGCSafePointV2Request;
import kvproto.pdpb.UpdateGCSafePointV2Response;
import kvproto.pdpb.UpdateServiceGCSafePointRequest;
import kvproto.pdpb.UpdateServiceGCSafePointResponse;
import kvproto.pdpb.UpdateServiceSafePointV2Request;
import kvproto.pdpb.UpdateServiceSafePointV2Response;

/// Handles the GC RPCs that upstream has deprecated. Those ending in V2 name a keyspace; the others
/// apply to the cluster scope. Errors are returned as gRPC statuses.
record LegacyGcHandler(
    RpcDispatcher dispatcher, GcStateManager states, GcSafePointAdvancer advancer) {
  void addTo(TermBuilder term) {
    term.addPdMethod(
        PDGrpc.getGetGCSafePointMethod(),
        (request, out) -> dispatcher.respondOnCommitPool(request.getHeader(), out, this::get));
    term.addPdMethod(
        PDGrpc.getGetGCSafePointV2Method(),
        (request, out) ->
            dispatcher.respondOnCommitPool(request.getHeader(), out, () -> getV2(request)));
    term.addPdMethod(
        PDGrpc.getGetAllGCSafePointV2Method(),
        (request, out) -> dispatcher.respondOnCommitPool(request.getHeader(), out, this::getAllV2));
    term.addPdMethod(
        PDGrpc.getUpdateServiceGCSafePointMethod(),
        (request, out) ->
            dispatcher.respondOnCommitPool(request.getHeader(), out, () -> updateService(request)));
    term.addPdMethod(
        PDGrpc.getUpdateServiceSafePointV2Method(),
        (request, out) ->
            dispatcher.respondOnCommitPool(
                request.getHeader(), out, () -> updateServiceV2(request)));
    term.addPdMethod(
        PDGrpc.getUpdateGCSafePointMethod(),
        (request, out) -> {
          var wait = GcSafePointAdvancer.allowedWait();
          dispatcher.respondWhenComplete(request.getHeader(), out, () -> update(request, wait));
        });
    term.addPdMethod(
        PDGrpc.getUpdateGCSafePointV2Method(),
        (request, out) -> {
          var wait = GcSafePointAdvancer.allowedWait();
          dispatcher.respondWhenComplete(request.getHeader(), out, () -> updateV2(request, wait));
        });
  }

  private GetGCSafePointResponse get() {
    var out = GetGCSafePointResponse.newBuilder().setHeader(dispatcher.bootstrapCheckedHeader());
    if (!out.getHeader().hasError()) {
      out.setSafePoint(states.state(GcScope.CLUSTER).gcSafePoint());
    }
    return out.build();
  }

  private GetGCSafePointV2Response getV2(GetGCSafePointV2Request request) {
    var out = GetGCSafePointV2Response.newBuilder().setHeader(dispatcher.bootstrapCheckedHeader());
    if (!out.getHeader().hasError()) {
      int keyspace =
          request.hasKeyspaceIdentity()
              ? request.getKeyspaceIdentity().getKeyspaceId()
              : request.getKeyspaceId();
      out.setSafePoint(orStatus(() -> states.state(states.ownScopeOf(keyspace))).gcSafePoint());
    }
    return out.build();
  }

  private GetAllGCSafePointV2Response getAllV2() {
    var out =
        GetAllGCSafePointV2Response.newBuilder().setHeader(dispatcher.bootstrapCheckedHeader());
    if (!out.getHeader().hasError()) {
      for (var state : GcHandler.listStates(states, false)) {
        int keyspace = state.getKeyspaceScope().getKeyspaceId();
        if (keyspace != GcScope.CLUSTER.keyspace()) {
          out.addGcSafePoints(
              GCSafePointV2.newBuilder()
                  .setKeyspaceId(keyspace)
                  .setGcSafePoint(state.getGcSafePoint()));
        }
      }
    }
    return out.build();
  }

  private CompletableFuture<UpdateGCSafePointResponse> update(
      UpdateGCSafePointRequest request, Duration wait) {
    var out = UpdateGCSafePointResponse.newBuilder().setHeader(dispatcher.bootstrapCheckedHeader());
    if (out.getHeader().hasError()) {
      return CompletableFuture.completedFuture(out.build());
    }
    return advance(GcScope.CLUSTER.keyspace(), request.getSafePoint(), wait)
        .thenApply(safePoint -> out.setNewSafePoint(safePoint).build());
  }

  private CompletableFuture<UpdateGCSafePointV2Response> updateV2(
      UpdateGCSafePointV2Request request, Duration wait) {
    var out =
        UpdateGCSafePointV2Response.newBuilder().setHeader(dispatcher.bootstrapCheckedHeader());
    if (out.getHeader().hasError()) {
      return CompletableFuture.completedFuture(out.build());
    }
    int keyspace =
        request.hasKeyspaceIdentity()
            ? request.getKeyspaceIdentity().getKeyspaceId()
            : request.getKeyspaceId();
    return advance(keyspace, request.getSafePoint(), wait)
        .thenApply(safePoint -> out.setNewSafePoint(safePoint).build());
  }

  private UpdateServiceGCSafePointResponse updateService(UpdateServiceGCSafePointRequest request) {
    var out =
        UpdateServiceGCSafePointResponse.newBuilder()
            .setHeader(dispatcher.bootstrapCheckedHeader());
    if (!out.getHeader().hasError()) {
      var min =
          orStatus(() ->
              states.updateServiceSafePoint(
                  GcScope.CLUSTER.keyspace(),
                  request.getServiceId().toStringUtf8(),
                  request.getSafePoint(),
                  request.getTTL()));
      out.setServiceId(ByteString.copyFromUtf8(min.id()))
          .setTTL(min.ttlSeconds())
          .setMinSafePoint(min.timestamp());
    }
    return out.build();
  }

  private UpdateServiceSafePointV2Response updateServiceV2(
      UpdateServiceSafePointV2Request request) {
    var out =
        UpdateServiceSafePointV2Response.newBuilder()
            .setHeader(dispatcher.bootstrapCheckedHeader());
    if (!out.getHeader().hasError()) {
      int keyspace =
          request.hasKeyspaceIdentity()
              ? request.getKeyspaceIdentity().getKeyspaceId()
              : request.getKeyspaceId();
      var min =
          orStatus(() ->
              states.updateServiceSafePoint(
                  keyspace,
                  request.getServiceId().toStringUtf8(),
                  request.getSafePoint(),
                  request.getTtl()));
      out.setServiceId(ByteString.copyFromUtf8(min.id()))
          .setTtl(min.ttlSeconds())
          .setMinSafePoint(min.timestamp());
    }
    return out.build();
  }

  private CompletableFuture<Long> advance(int keyspace, long target, Duration wait) {
    return orStatus(
            () -> advancer.advance(keyspace, points -> points.requestGcSafePoint(target), wait))
        .thenApply(SafePoints.AdvanceResult::newSafePoint);
  }

  private static <T> T orStatus(Supplier<T> work) {
    try {
      return work.get();
    } catch (KeyspaceException e) {
      throw Status.NOT_FOUND.withDescription(e.getMessage()).withCause(e).asRuntimeException();
    } catch (UncheckedIOException e) {
      throw Status.UNAVAILABLE.withDescription(e.getMessage()).withCause(e).asRuntimeException();
    }
  }
}
