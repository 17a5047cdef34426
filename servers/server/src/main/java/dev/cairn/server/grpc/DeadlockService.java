package dev.cairn.server.grpc;

import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.concurrency.WaitForGraph;
import dev.cairn.mvcc.concurrency.WaiterManager;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.function.Supplier;
import kvproto.deadlock.DeadlockGrpc;
import kvproto.deadlock.DeadlockRequest;
import kvproto.deadlock.DeadlockRequestType;
import kvproto.deadlock.DeadlockResponse;
import kvproto.deadlock.WaitForEntriesRequest;
import kvproto.deadlock.WaitForEntriesResponse;

/// Implements `deadlock.Deadlock`: lists this store's lock waits and, on the [DeadlockDetector],
/// receives those of other stores. A store that is not the detector ends the stream with
/// FAILED_PRECONDITION.
public final class DeadlockService extends DeadlockGrpc.DeadlockImplBase {
  private final DeadlockDetector detector;
  private final Supplier<List<WaiterManager.Edge>> waiting;

  /// @param waiting supplies the lock waits on this store
  public DeadlockService(DeadlockDetector detector, Supplier<List<WaiterManager.Edge>> waiting) {
    this.detector = detector;
    this.waiting = waiting;
  }

  @Override
  public void getWaitForEntries(
      WaitForEntriesRequest request, StreamObserver<WaitForEntriesResponse> observer) {
    var entries = waiting.get().stream().map(TxnProtoConverter::convertWait).toList();
    UnaryCalls.respond(
        observer, WaitForEntriesResponse.newBuilder().addAllEntries(entries).build());
  }

  @Override
  public StreamObserver<DeadlockRequest> detect(StreamObserver<DeadlockResponse> responses) {
    return new StreamObserver<>() {
      private boolean ended;

      @Override
      public void onNext(DeadlockRequest request) {
        var graph = detector.graph();
        if (ended) {
          return;
        }
        if (graph == null) {
          ended = true;
          UnaryCalls.fail(
              responses, Status.FAILED_PRECONDITION, "this store is not the deadlock detector");
          return;
        }
        if (request.getTp() == DeadlockRequestType.UNRECOGNIZED
            || request.hasReplaceLocksByKeys()) {
          ended = true;
          UnaryCalls.fail(
              responses,
              Status.INVALID_ARGUMENT,
              request.hasReplaceLocksByKeys()
                  ? "replace_locks_by_keys is not supported"
                  : "unknown request type " + request.getTpValue());
          return;
        }
        handle(request, graph, responses);
      }

      @Override
      public void onError(Throwable thrown) {
        ended = true;
      }

      @Override
      public void onCompleted() {
        if (!ended) {
          ended = true;
          responses.onCompleted();
        }
      }
    };
  }

  private static void handle(
      DeadlockRequest request, WaitForGraph graph, StreamObserver<DeadlockResponse> responses) {
    var edge = TxnProtoConverter.convertWait(request.getEntry());
    switch (request.getTp()) {
      case Detect -> {
        var cycle = graph.add(edge);
        if (!cycle.isEmpty()) {
          responses.onNext(toResponse(cycle));
        }
      }
      case CleanUpWaitFor -> graph.remove(edge);
      case CleanUp -> graph.removeAll(edge.waiter());
      case UNRECOGNIZED -> {}
    }
  }

  /// The wait that closed the cycle is the response's entry and is left out of the chain.
  private static DeadlockResponse toResponse(List<WaiterManager.Edge> cycle) {
    var closing = TxnProtoConverter.convertWait(cycle.getLast());
    return DeadlockResponse.newBuilder()
        .setEntry(TxnProtoConverter.convertWait(cycle.getFirst()))
        .setDeadlockKey(closing.getKey())
        .setDeadlockKeyHash(closing.getKeyHash())
        .addAllWaitChain(cycle.stream().skip(1).map(TxnProtoConverter::convertWait).toList())
        .build();
  }
}
