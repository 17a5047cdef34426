package dev.cairn.server.grpc.access;

import com.google.protobuf.Message;
import dev.cairn.base.error.Invariant;
import dev.cairn.server.error.Refusals;
import dev.cairn.server.handler.RpcTable;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.util.internal.ThreadExecutorMap;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Builds the responses to requests that are not served. A denial goes into the response's error
/// field where there is one, because clients retry a failed call and treat it as undetermined.
public final class ErrorResponses {
  private ErrorResponses() {}

  /// The empty message of a marshaller's type.
  public static Message prototype(MethodDescriptor.Marshaller<?> marshaller) {
    if (marshaller instanceof MethodDescriptor.PrototypeMarshaller<?> known
        && known.getMessagePrototype() instanceof Message prototype) {
      return prototype;
    }
    throw new IllegalArgumentException("not a protobuf marshaller: " + marshaller);
  }

  /// The response of `prototype`'s type that refuses `request`, whether or not it has a handler.
  static Message refusal(RpcTable rpcs, Message request, Message prototype, String text) {
    var rpc = rpcs.forRequest(request.getDescriptorForType());
    return rpc == null ? Refusals.of(prototype, text) : rpc.refusal(prototype, text);
  }

  /// Ends a call with a denial.
  static void deny(RpcTable rpcs, ServerCall<?, ?> call, String text) {
    var method = call.getMethodDescriptor();
    boolean isKvCall =
        method.getType() == MethodDescriptor.MethodType.UNARY
            && method.getFullMethodName().startsWith(StorePermissions.TIKV);
    var prototype = isKvCall ? prototype(method.getResponseMarshaller()) : null;
    if (prototype == null || !Refusals.hasErrorField(prototype)) {
      call.close(Status.PERMISSION_DENIED.withDescription(text), new Metadata());
    } else {
      var request = prototype(method.getRequestMarshaller());
      respond(call, refusal(rpcs, request, prototype, text));
    }
  }

  /// Ends a unary call with `response` after a delay. Must be called on the call's event loop.
  static void respondAfter(Duration delay, ServerCall<?, ?> call, Message response) {
    var eventLoop = Invariant.present(ThreadExecutorMap.currentExecutor(), "event loop of a call");
    var _ =
        eventLoop.schedule(() -> respond(call, response), delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /// Ends a unary call with `response`.
  @SuppressWarnings("unchecked") // the response is built from the method's own prototype
  static <R> void respond(ServerCall<?, R> call, Message response) {
    call.sendHeaders(new Metadata());
    call.sendMessage((R) response);
    call.close(Status.OK, new Metadata());
  }
}
