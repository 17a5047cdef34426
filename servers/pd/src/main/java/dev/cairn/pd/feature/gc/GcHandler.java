package dev.cairn.pd.feature.gc;

import dev.cairn.pd.api.grpc.RpcDispatcher;
import dev.cairn.pd.extension.TermBuilder;
import dev.cairn.pd.service.keyspace.KeyspaceException;
import dev.cairn.pd.service.safepoint.GcBarrier;
import dev.cairn.pd.service.safepoint.GcScope;
import dev.cairn.pd.service.safepoint.GcState;
import dev.cairn.pd.service.safepoint.GcStateManager;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import kvproto.keyspacepb.KeyspaceState;
import kvproto.pdpb.AdvanceGCSafePointRequest;
import kvproto.pdpb.AdvanceGCSafePointResponse;
import kvproto.pdpb.AdvanceTxnSafePointRequest;
import kvproto.pdpb.AdvanceTxnSafePointResponse;
import kvproto.pdpb.DeleteGCBarrierRequest;
import kvproto.pdpb.DeleteGCBarrierResponse;
import kvproto.pdpb.DeleteGlobalGCBarrierRequest;
import kvproto.pdpb.DeleteGlobalGCBarrierResponse;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.GCBarrierInfo;
import kvproto.pdpb.GCState;
import kvproto.pdpb.GetAllKeyspacesGCStatesRequest;
import kvproto.pdpb.GetAllKeyspacesGCStatesResponse;
import kvproto.pdpb.GetGCStateRequest;
import kvproto.pdpb.GetGCStateResponse;
import kvproto.pdpb.GlobalGCBarrierInfo;
import kvproto.pdpb.GlobalGCBarriersInfo;
import kvproto.pdpb.KeyspaceScope;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.ResponseHeader;
import kvproto.pdpb.SetGCBarrierRequest;
import kvproto.pdpb.SetGCBarrierResponse;
import kvproto.pdpb.SetGlobalGCBarrierRequest;
import kvproto.pdpb.SetGlobalGCBarrierResponse;
import org.jspecify.annotations.Nullable;

/// Handles the GC state, safe point and barrier RPCs. For a keyspace without keyspace-level GC,
/// reads and barriers apply to the cluster scope and advances are rejected, as upstream.
record GcHandler(RpcDispatcher dispatcher, GcStateManager states, GcSafePointAdvancer advancer) {
  void addTo(TermBuilder term) {
    term.addPdMethod(
        PDGrpc.getGetGCStateMethod(),
        (request, out) ->
            dispatcher.respondOnCommitPool(request.getHeader(), out, () -> state(request)));
    term.addPdMethod(
        PDGrpc.getGetAllKeyspacesGCStatesMethod(),
        (request, out) ->
            dispatcher.respondOnCommitPool(request.getHeader(), out, () -> allStates(request)));
    term.addPdMethod(
        PDGrpc.getAdvanceTxnSafePointMethod(),
        (request, out) ->
            dispatcher.respondOnCommitPool(
                request.getHeader(), out, () -> advanceTxnSafePoint(request)));
    term.addPdMethod(
        PDGrpc.getSetGCBarrierMethod(),
        (request, out) ->
            dispatcher.respondOnCommitPool(request.getHeader(), out, () -> setBarrier(request)));
    term.addPdMethod(
        PDGrpc.getDeleteGCBarrierMethod(),
        (request, out) ->
            dispatcher.respondOnCommitPool(request.getHeader(), out, () -> deleteBarrier(request)));
    term.addPdMethod(
        PDGrpc.getSetGlobalGCBarrierMethod(),
        (request, out) ->
            dispatcher.respondOnCommitPool(
                request.getHeader(), out, () -> setGlobalBarrier(request)));
    term.addPdMethod(
        PDGrpc.getDeleteGlobalGCBarrierMethod(),
        (request, out) ->
            dispatcher.respondOnCommitPool(
                request.getHeader(), out, () -> deleteGlobalBarrier(request)));
    term.addPdMethod(
        PDGrpc.getAdvanceGCSafePointMethod(),
        (request, out) -> {
          var wait = GcSafePointAdvancer.allowedWait();
          dispatcher.respondWhenComplete(
              request.getHeader(), out, () -> advanceGcSafePoint(request, wait));
        });
  }

  private GetGCStateResponse state(GetGCStateRequest request) {
    int keyspace = keyspace(request.hasKeyspaceScope(), request.getKeyspaceScope());
    return respond(
        () -> states.state(states.scopeOf(keyspace)),
        (header, state) -> {
          var out = GetGCStateResponse.newBuilder().setHeader(header);
          if (state != null) {
            out.setGcState(toProto(state, !request.getExcludeGcBarriers()));
            if (request.getIncludeGlobalGcBarriers()) {
              out.setGlobalGcBarriers(
                  GlobalGCBarriersInfo.newBuilder().addAllBarriers(globalBarriers()));
            }
          }
          return out.build();
        });
  }

  private GetAllKeyspacesGCStatesResponse allStates(GetAllKeyspacesGCStatesRequest request) {
    return respond(
        () -> listStates(states, !request.getExcludeGcBarriers()),
        (header, all) -> {
          var out = GetAllKeyspacesGCStatesResponse.newBuilder().setHeader(header);
          if (all != null) {
            out.addAllGcStates(all);
            if (!request.getExcludeGlobalGcBarriers()) {
              out.addAllGlobalGcBarriers(globalBarriers());
            }
          }
          return out.build();
        });
  }

  /// Every scope, then the other enabled keyspaces without safe points. Unlike upstream, this
  /// includes the scopes of keyspaces that are not enabled: stores would otherwise collect them by
  /// the cluster-wide safe point.
  static List<GCState> listStates(GcStateManager states, boolean withBarriers) {
    var keyspaces = states.keyspaces().listFrom(0);
    var all = new LinkedHashMap<Integer, GCState>();
    for (var state : states.states()) {
      all.put(state.scope().keyspace(), toProto(state, withBarriers));
    }
    for (var keyspace : keyspaces) {
      if (keyspace.getState() == KeyspaceState.ENABLED) {
        all.computeIfAbsent(keyspace.getId(), id -> emptyState(id).build());
      }
    }
    return List.copyOf(all.values());
  }

  private static GCState.Builder emptyState(int keyspace) {
    return GCState.newBuilder()
        .setKeyspaceScope(KeyspaceScope.newBuilder().setKeyspaceId(keyspace));
  }

  private static GCState toProto(GcState state, boolean withBarriers) {
    var out =
        emptyState(state.scope().keyspace())
            .setIsKeyspaceLevelGc(!state.scope().isCluster())
            .setTxnSafePoint(state.txnSafePoint())
            .setGcSafePoint(state.gcSafePoint());
    if (withBarriers) {
      state.barriers().forEach(barrier -> out.addGcBarriers(toProto(barrier)));
    }
    return out.build();
  }

  private List<GlobalGCBarrierInfo> globalBarriers() {
    return states.globalBarriers().stream().map(GcHandler::toGlobal).toList();
  }

  private SetGlobalGCBarrierResponse setGlobalBarrier(SetGlobalGCBarrierRequest request) {
    return respond(
        () ->
            states.setGlobalBarrier(
                request.getBarrierId(), request.getBarrierTs(), request.getTtlSeconds()),
        (header, barrier) -> {
          var out = SetGlobalGCBarrierResponse.newBuilder().setHeader(header);
          return (barrier == null ? out : out.setNewBarrierInfo(toGlobal(barrier))).build();
        });
  }

  private DeleteGlobalGCBarrierResponse deleteGlobalBarrier(DeleteGlobalGCBarrierRequest request) {
    return respond(
        () -> states.deleteGlobalBarrier(request.getBarrierId()),
        (header, barrier) -> {
          var out = DeleteGlobalGCBarrierResponse.newBuilder().setHeader(header);
          return (barrier == null ? out : out.setDeletedBarrierInfo(toGlobal(barrier))).build();
        });
  }

  private static GlobalGCBarrierInfo toGlobal(GcBarrier barrier) {
    return GlobalGCBarrierInfo.newBuilder()
        .setBarrierId(barrier.id())
        .setBarrierTs(barrier.timestamp())
        .setTtlSeconds(barrier.ttlSeconds())
        .build();
  }

  private AdvanceTxnSafePointResponse advanceTxnSafePoint(AdvanceTxnSafePointRequest request) {
    int keyspace = keyspace(request.hasKeyspaceScope(), request.getKeyspaceScope());
    return respond(
        () ->
            states.update(
                states.ownScopeOf(keyspace),
                points -> points.advanceTxnSafePoint(request.getTarget())),
        (header, advance) -> {
          var out = AdvanceTxnSafePointResponse.newBuilder().setHeader(header);
          if (advance != null) {
            out.setOldTxnSafePoint(advance.oldSafePoint())
                .setNewTxnSafePoint(advance.newSafePoint())
                .setBlockerDescription(advance.blocker());
          }
          return out.build();
        });
  }

  private CompletableFuture<AdvanceGCSafePointResponse> advanceGcSafePoint(
      AdvanceGCSafePointRequest request, Duration wait) {
    int keyspace = keyspace(request.hasKeyspaceScope(), request.getKeyspaceScope());
    return respond(
        () ->
            advancer.advance(
                keyspace, points -> points.requestGcSafePointStrictly(request.getTarget()), wait),
        (header, pending) -> {
          var out = AdvanceGCSafePointResponse.newBuilder().setHeader(header);
          return pending == null
              ? CompletableFuture.completedFuture(out.build())
              : pending.thenApply(advance ->
                  out.setOldGcSafePoint(advance.oldSafePoint())
                      .setNewGcSafePoint(advance.newSafePoint())
                      .build());
        });
  }

  private SetGCBarrierResponse setBarrier(SetGCBarrierRequest request) {
    int keyspace = keyspace(request.hasKeyspaceScope(), request.getKeyspaceScope());
    return respond(
        () ->
            states.update(
                states.scopeOf(keyspace),
                points ->
                    points.setBarrier(
                        request.getBarrierId(), request.getBarrierTs(), request.getTtlSeconds())),
        (header, barrier) -> {
          var out = SetGCBarrierResponse.newBuilder().setHeader(header);
          if (barrier != null) {
            out.setNewBarrierInfo(toProto(barrier));
          }
          return out.build();
        });
  }

  private DeleteGCBarrierResponse deleteBarrier(DeleteGCBarrierRequest request) {
    int keyspace = keyspace(request.hasKeyspaceScope(), request.getKeyspaceScope());
    return respond(
        () ->
            states.update(
                states.scopeOf(keyspace), points -> points.deleteBarrier(request.getBarrierId())),
        (header, barrier) -> {
          var out = DeleteGCBarrierResponse.newBuilder().setHeader(header);
          if (barrier != null) {
            out.setDeletedBarrierInfo(toProto(barrier));
          }
          return out.build();
        });
  }

  /// An absent scope is the null keyspace. An empty one is keyspace 0, as older clients encode it.
  private static int keyspace(boolean present, KeyspaceScope scope) {
    if (!present) {
      return GcScope.CLUSTER.keyspace();
    }
    return scope.hasKeyspaceIdentity()
        ? scope.getKeyspaceIdentity().getKeyspaceId()
        : scope.getKeyspaceId();
  }

  /// Clients of these RPCs expect errors in the response header.
  private <R, T> T respond(
      Supplier<@Nullable R> work, BiFunction<ResponseHeader, @Nullable R, T> toResponse) {
    var header = dispatcher.bootstrapCheckedHeader();
    if (header.hasError()) {
      return toResponse.apply(header, null);
    }
    try {
      return toResponse.apply(header, work.get());
    } catch (IllegalArgumentException | KeyspaceException | UncheckedIOException e) {
      return toResponse.apply(
          dispatcher.errorHeader(ErrorType.UNKNOWN, String.valueOf(e.getMessage())), null);
    }
  }

  private static GCBarrierInfo toProto(GcBarrier barrier) {
    return GCBarrierInfo.newBuilder()
        .setBarrierId(barrier.id())
        .setBarrierTs(barrier.timestamp())
        .setTtlSeconds(barrier.ttlSeconds())
        .build();
  }
}
