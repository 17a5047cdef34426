package dev.cairn.pd.grpc;

import dev.cairn.base.env.Loop;
import dev.cairn.pd.keyspace.KeyspaceException;
import dev.cairn.pd.keyspace.Keyspaces;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import kvproto.keyspacepb.GetAllKeyspacesRequest;
import kvproto.keyspacepb.GetAllKeyspacesResponse;
import kvproto.keyspacepb.KeyspaceGrpc;
import kvproto.keyspacepb.KeyspaceMeta;
import kvproto.keyspacepb.LoadKeyspaceByIDRequest;
import kvproto.keyspacepb.LoadKeyspaceRequest;
import kvproto.keyspacepb.LoadKeyspaceResponse;
import kvproto.keyspacepb.LookupKeyspaceRequest;
import kvproto.keyspacepb.LookupKeyspaceResponse;
import kvproto.keyspacepb.UpdateKeyspaceStateRequest;
import kvproto.keyspacepb.UpdateKeyspaceStateResponse;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.ResponseHeader;
import org.jspecify.annotations.Nullable;

/// The `keyspacepb.Keyspace` service, from which API V2 clients get their keyspace id. Errors are
/// returned in the response header. Thread-safe.
public final class KeyspaceService extends KeyspaceGrpc.KeyspaceImplBase {
  private final Calls calls;
  private final Keyspaces keyspaces;
  private final KeyspaceBounds bounds;

  /// `patient` runs the boundary splits; `onFatal` receives failures that must stop PD.
  public KeyspaceService(
      Keyspaces keyspaces,
      PdService pd,
      PdService.Rooms rooms,
      PdService.Threads threads,
      Loop patient,
      Consumer<Throwable> onFatal) {
    this.calls = new Calls(rooms.membership().clusterId(), () -> true, threads, onFatal);
    this.keyspaces = keyspaces;
    this.bounds = new KeyspaceBounds(rooms.driver(), pd.heartbeats()::send, rooms.clock(), patient);
  }

  @Override
  public void loadKeyspace(LoadKeyspaceRequest request, StreamObserver<LoadKeyspaceResponse> out) {
    // With a cancel handler set, responding to a disconnected client does not throw.
    ((ServerCallStreamObserver<LoadKeyspaceResponse>) out).setOnCancelHandler(() -> {});
    if (!calls.admits(request.getHeader(), out)) {
      return;
    }
    var answer = found(() -> keyspaces.get(request.getName()), KeyspaceService::loaded);
    int id = answer.getKeyspace().getId();
    Runnable tell =
        () -> {
          out.onNext(answer);
          out.onCompleted();
        };
    boolean isReady = !answer.hasKeyspace() || bounds.areKept(id);
    if (isReady || !calls.runDurably(() -> bounds.keep(id, tell))) {
      tell.run();
    }
  }

  @Override
  public void loadKeyspaceByID(
      LoadKeyspaceByIDRequest request, StreamObserver<LoadKeyspaceResponse> out) {
    int id =
        request.hasKeyspaceIdentity()
            ? request.getKeyspaceIdentity().getKeyspaceId()
            : request.getId();
    calls.answer(
        request.getHeader(), out, () -> found(() -> keyspaces.get(id), KeyspaceService::loaded));
  }

  @Override
  public void lookupKeyspace(
      LookupKeyspaceRequest request, StreamObserver<LookupKeyspaceResponse> out) {
    calls.answer(
        request.getHeader(),
        out,
        () ->
            found(
                () -> keyspaces.get(request.getName()),
                (header, keyspace) ->
                    LookupKeyspaceResponse.newBuilder()
                        .setHeader(header)
                        .addAllKeyspaces(keyspace == null ? List.of() : List.of(keyspace))
                        .build()));
  }

  @Override
  public void getAllKeyspaces(
      GetAllKeyspacesRequest request, StreamObserver<GetAllKeyspacesResponse> out) {
    calls.answer(
        request.getHeader(),
        out,
        () -> {
          long limit = request.getLimit() == 0 ? Long.MAX_VALUE : request.getLimit();
          var answer = GetAllKeyspacesResponse.newBuilder().setHeader(calls.ok());
          keyspaces.from(request.getStartId()).stream().limit(limit).forEach(answer::addKeyspaces);
          return answer.build();
        });
  }

  @Override
  public void updateKeyspaceState(
      UpdateKeyspaceStateRequest request, StreamObserver<UpdateKeyspaceStateResponse> out) {
    int id =
        request.hasKeyspaceIdentity()
            ? request.getKeyspaceIdentity().getKeyspaceId()
            : request.getId();
    calls.answerDurably(
        request.getHeader(),
        out,
        () ->
            found(
                () -> keyspaces.change(id, request.getState()),
                (header, keyspace) -> {
                  var answer = UpdateKeyspaceStateResponse.newBuilder().setHeader(header);
                  return (keyspace == null ? answer : answer.setKeyspace(keyspace)).build();
                }));
  }

  private static LoadKeyspaceResponse loaded(
      ResponseHeader header, @Nullable KeyspaceMeta keyspace) {
    var answer = LoadKeyspaceResponse.newBuilder().setHeader(header);
    return (keyspace == null ? answer : answer.setKeyspace(keyspace)).build();
  }

  private <T> T found(
      Supplier<KeyspaceMeta> work, BiFunction<ResponseHeader, @Nullable KeyspaceMeta, T> shape) {
    try {
      return shape.apply(calls.ok(), work.get());
    } catch (KeyspaceException refused) {
      var type =
          switch (refused.reason()) {
            case UNKNOWN -> ErrorType.ENTRY_NOT_FOUND;
            case TAKEN -> ErrorType.DUPLICATED_ENTRY;
            case ILLEGAL -> ErrorType.UNKNOWN;
          };
      return shape.apply(calls.refusal(type, String.valueOf(refused.getMessage())), null);
    }
  }
}
