package dev.cairn.server.grpc;

import dev.cairn.server.handler.ResponseCallback;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/// Ends the gRPC calls of the services outside the [dev.cairn.server.handler.RpcTable].
public final class UnaryCalls {
  private UnaryCalls() {}

  public static <R> void respond(StreamObserver<R> out, R response) {
    out.onNext(response);
    out.onCompleted();
  }

  public static void fail(StreamObserver<?> out, Status status, @Nullable String reason) {
    out.onError(status.withDescription(reason).asRuntimeException());
  }

  /// A callback that responds to the call. Must be created before the service's method returns.
  public static <R> ResponseCallback<R> callback(StreamObserver<R> out) {
    // With a cancel handler set, responding to a disconnected client does not throw.
    ((ServerCallStreamObserver<R>) out).setOnCancelHandler(() -> {});
    return response -> {
      var _ = NetworkMemory.trySend(() -> respond(out, response));
    };
  }
}
