package dev.cairn.pd.api.grpc;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import kvproto.apipb.KeyspaceIdentity;
import kvproto.keyspacepb.GetAllKeyspacesRequest;
import kvproto.keyspacepb.KeyspaceGrpc;
import kvproto.keyspacepb.NamespaceRef;

/// Refuses keyspace and GC requests that name a namespace. Cairn has none, and would otherwise act
/// on the keyspace with the same name or id.
final class NamespaceInterceptor implements ServerInterceptor {
  private static final Status REFUSAL =
      Status.INVALID_ARGUMENT.withDescription(
          "Cairn does not support namespaces; name the keyspace by its id or name alone");

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    var listener = next.startCall(call, headers);
    return mayNameKeyspace(call.getMethodDescriptor())
        ? new RefusingListener<>(
            call,
            listener,
            request -> request instanceof Message message && namesNamespace(message),
            REFUSAL)
        : listener;
  }

  private static boolean mayNameKeyspace(MethodDescriptor<?, ?> method) {
    var name = method.getFullMethodName();
    return method.getType() == MethodDescriptor.MethodType.UNARY
        && (name.startsWith(KeyspaceGrpc.SERVICE_NAME)
            || name.contains("GC")
            || name.contains("SafePoint"));
  }

  private static boolean namesNamespace(Message message) {
    return switch (message) {
      case KeyspaceIdentity identity -> identity.getNamespaceId() != 0;
      case NamespaceRef namespace ->
          namespace.getNamespaceId() != 0 || !namespace.getNamespaceName().isEmpty();
      case GetAllKeyspacesRequest request when request.hasStartKeyspaceIdentity() -> true;
      default ->
          message.getAllFields().values().stream()
              .anyMatch(field -> field instanceof Message inner && namesNamespace(inner));
    };
  }
}
