package dev.cairn.server.grpc;

import dev.cairn.mvcc.command.Wire;
import dev.cairn.mvcc.flow.LockWaits;
import dev.cairn.mvcc.flow.WaitGraph;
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
  private final Supplier<List<LockWaits.Edge>> waiting;

  /// @param waiting supplies the lock waits on this store
  public DeadlockService(DeadlockDetector detector, Supplier<List<LockWaits.Edge>> waiting) {
    this.detector = detector;
    this.waiting = waiting;
  }

  @Override
  public void getWaitForEntries(
      WaitForEntriesRequest request, StreamObserver<WaitForEntriesResponse> observer) {
    var entries = waiting.get().stream().map(Wire::waiting).toList();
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
      DeadlockRequest request, WaitGraph graph, StreamObserver<DeadlockResponse> found) {
    var edge = Wire.waiting(request.getEntry());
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
  private static DeadlockResponse answer(List<LockWaits.Edge> circle) {
    var closing = Wire.waiting(circle.getLast());
    return DeadlockResponse.newBuilder()
        .setEntry(Wire.waiting(circle.getFirst()))
        .setDeadlockKey(closing.getKey())
        .setDeadlockKeyHash(closing.getKeyHash())
        .addAllWaitChain(circle.stream().skip(1).map(Wire::waiting).toList())
        .build();
  }
}
