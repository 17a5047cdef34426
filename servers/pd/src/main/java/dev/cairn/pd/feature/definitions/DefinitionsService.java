package dev.cairn.pd.feature.definitions;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.net.revocation.Revocations;
import dev.cairn.pd.api.grpc.RpcDispatcher;
import dev.cairn.pd.extension.LeaderCore;
import dev.cairn.pd.service.etcd.BlockingEtcd;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.UncheckedIOException;
import java.util.TreeSet;
import kvproto.cairnpb.DefinitionsGrpc;
import kvproto.cairnpb.DiscardHistoryRequest;
import kvproto.cairnpb.DiscardHistoryResponse;
import kvproto.cairnpb.GetDefinitionsRequest;
import kvproto.cairnpb.GetDefinitionsResponse;
import kvproto.cairnpb.PutDefinitionsRequest;
import kvproto.cairnpb.PutDefinitionsResponse;

/// The `cairnpb.Definitions` service. Thread-safe.
final class DefinitionsService extends DefinitionsGrpc.DefinitionsImplBase {
  private final RpcDispatcher dispatcher;
  private final DefinitionStore definitions;
  private final LeaderCore core;

  DefinitionsService(LeaderCore core, Revocations revocations) {
    this.dispatcher = core.dispatcher();
    this.definitions =
        new DefinitionStore(
            new BlockingEtcd(core.etcd()), core.driver(), core.keyspaces(), revocations);
    this.core = core;
  }

  @Override
  public void getDefinitions(
      GetDefinitionsRequest request, StreamObserver<GetDefinitionsResponse> out) {
    dispatcher.respondOnCommitPool(request.getHeader(), out, () -> read(request));
  }

  @Override
  public void putDefinitions(
      PutDefinitionsRequest request, StreamObserver<PutDefinitionsResponse> out) {
    dispatcher.respondOnCommitPool(request.getHeader(), out, () -> put(request));
  }

  @Override
  public void discardHistory(
      DiscardHistoryRequest request, StreamObserver<DiscardHistoryResponse> out) {
    dispatcher.respondOnCommitPool(
        request.getHeader(), out, () -> discardBefore(request.getBeforeTs()));
  }

  private GetDefinitionsResponse read(GetDefinitionsRequest request) {
    long startTs = core.nextTimestamp();
    var response = definitions.read().toBuilder();
    if (response.getDigest().equals(request.getKnownDigest())) {
      response.clearKeyspaces().clearDefinitions();
    }
    return response
        .setHeader(dispatcher.okHeader())
        .setStartTs(startTs)
        .setEndTs(core.nextTimestamp())
        .build();
  }

  private PutDefinitionsResponse put(PutDefinitionsRequest request) {
    var response = PutDefinitionsResponse.newBuilder().setHeader(dispatcher.okHeader());
    for (var definition : request.getDefinitionsList()) {
      try {
        definitions.put(definition);
      } catch (IllegalArgumentException refused) {
        response.addRefusals(
            "%s %s: %s".formatted(definition.getKind(), definition.getId(), refused.getMessage()));
      }
    }
    return response.build();
  }

  private DiscardHistoryResponse discardBefore(long timestamp) {
    if (Timestamps.isAfter(timestamp, core.nextTimestamp())) {
      throw new IllegalArgumentException("before_ts is in the future");
    }
    var blockers = new TreeSet<String>();
    var gc = core.safePoints();
    try {
      for (var state : gc.states()) {
        gc.update(state.scope(), points -> points.discardHistory(timestamp))
            .ifPresent(barrier -> blockers.add(barrier.id()));
      }
    } catch (UncheckedIOException e) {
      throw Status.UNAVAILABLE.withDescription(e.getMessage()).withCause(e).asRuntimeException();
    }
    return DiscardHistoryResponse.newBuilder()
        .setHeader(dispatcher.okHeader())
        .addAllBlockers(blockers)
        .build();
  }
}
