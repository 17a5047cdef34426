package dev.cairn.client.internal.transport;

import com.google.protobuf.Empty;
import com.google.protobuf.Int32Value;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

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

  /// Runs `onServing`, on any thread, if the store says so within `timeout`.
  static void start(Channel channel, Duration timeout, Runnable onServing) {
    var call =
        channel.newCall(
            METHOD, CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS));
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(Int32Value status) {
            if (status.getValue() == SERVING) {
              onServing.run();
            }
          }
        },
        new Metadata());
    call.request(2);
    call.sendMessage(Empty.getDefaultInstance());
    call.halfClose();
  }
}
