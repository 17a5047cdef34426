package dev.cairn.server.grpc;

import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.flow.WaitForGraph;
import dev.cairn.mvcc.flow.WaiterManager;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.function.Supplier;
import kvproto.deadlock.DeadlockGrpc;
import kvproto.deadlock.DeadlockRequest;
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
    observer.onNext(WaitForEntriesResponse.newBuilder().addAllEntries(entries).build());
    observer.onCompleted();
  }

  @Override
  public StreamObserver<DeadlockRequest> detect(StreamObserver<DeadlockResponse> found) {
    return new StreamObserver<>() {
      private boolean isOver;

      @Override
      public void onNext(DeadlockRequest request) {
        var graph = detector.graph();
        if (isOver) {
          return;
        }
        if (graph == null) {
          isOver = true;
          found.onError(
              Status.FAILED_PRECONDITION
                  .withDescription("this store is not the deadlock detector")
                  .asRuntimeException());
          return;
        }
        take(request, graph, found);
      }

      @Override
      public void onError(Throwable thrown) {
        isOver = true;
      }

      @Override
      public void onCompleted() {
        if (!isOver) {
          isOver = true;
          found.onCompleted();
        }
      }
    };
  }

  private static void take(
      DeadlockRequest request, WaitForGraph graph, StreamObserver<DeadlockResponse> found) {
    var edge = TxnProtoConverter.convertWait(request.getEntry());
    switch (request.getTp()) {
      case Detect -> {
        var circle = graph.add(edge);
        if (!circle.isEmpty()) {
          found.onNext(answer(circle));
        }
      }
      case CleanUpWaitFor -> graph.remove(edge);
      case CleanUp -> graph.removeAll(edge.waiter());
      case UNRECOGNIZED -> {}
    }
  }

  /// The wait that closed the cycle is the response's entry and is left out of the chain.
  private static DeadlockResponse answer(List<WaiterManager.Edge> circle) {
    var closing = TxnProtoConverter.convertWait(circle.getLast());
    return DeadlockResponse.newBuilder()
        .setEntry(TxnProtoConverter.convertWait(circle.getFirst()))
        .setDeadlockKey(closing.getKey())
        .setDeadlockKeyHash(closing.getKeyHash())
        .addAllWaitChain(circle.stream().skip(1).map(TxnProtoConverter::convertWait).toList())
        .build();
  }
}
