package dev.cairn.client.internal.transport;

import com.google.protobuf.Empty;
import com.google.protobuf.Int32Value;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Asks the gRPC health service of a store whether it is serving.
final class HealthCheck {
  private static final int SERVING = 1;

  /// These messages have the encoding of the real ones, which would need another library.
  private static final MethodDescriptor<Empty, Int32Value> METHOD =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(Empty.getDefaultInstance()),
              ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("grpc.health.v1.Health/Check")
          .build();

  private HealthCheck() {}

  /// How a check ended.
  enum Result {
    SERVING,
    /// Another response, or a failed connection.
    NOT_SERVING,
    TIMED_OUT
  }

  /// Calls `onResult` once, on any thread.
  static void start(Channel channel, Duration timeout, Consumer<Result> onResult) {
    var call =
        channel.newCall(
            METHOD, CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS));
    call.start(
        new ClientCall.Listener<>() {
          private boolean isServing;

          @Override
          public void onMessage(Int32Value status) {
            isServing = status.getValue() == SERVING;
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
              onResult.accept(Result.TIMED_OUT);
            } else {
              onResult.accept(isServing ? Result.SERVING : Result.NOT_SERVING);
            }
          }
        },
        new Metadata());
    call.request(2);
    call.sendMessage(Empty.getDefaultInstance());
    call.halfClose();
  }
}
