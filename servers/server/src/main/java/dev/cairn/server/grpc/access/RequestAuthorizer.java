package dev.cairn.server.grpc.access;

import com.google.protobuf.Message;
import dev.cairn.net.access.AccessControl;
import dev.cairn.net.access.Permission;
import dev.cairn.server.error.Refusals;
import dev.cairn.server.grpc.access.RequestPolicy.Verdict;
import dev.cairn.server.txn.StatusQueries;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.BatchCommandsResponse;
import kvproto.tikvpb.TikvGrpc;
import org.jspecify.annotations.Nullable;

/// Applies the [RequestPolicy] to unary reads and writes and to the commands of BatchCommands.
/// Services other than `tikvpb.Tikv` check the keys of their requests themselves. Thread-safe.
public record RequestAuthorizer(AccessControl access, RequestPolicy policy)
    implements ServerInterceptor {
  private static final String BATCH = TikvGrpc.getBatchCommandsMethod().getFullMethodName();

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    var route = call.getMethodDescriptor().getFullMethodName();
    if (route.equals(BATCH)) {
      return startBatch(call, headers, next);
    }
    if (!route.startsWith(StorePermissions.TIKV)) {
      return next.startCall(call, headers);
    }
    var required = policy.permissions().required(route);
    var listener = next.startCall(call, headers);
    return required == Permission.READ || required == Permission.WRITE
        ? new UnaryListener<>(this, call, required, listener)
        : listener;
  }

  @SuppressWarnings("unchecked") // the method's name determines its types
  private <Q, R> ServerCall.Listener<Q> startBatch(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    var batch = (ServerCall<BatchCommandsRequest, BatchCommandsResponse>) call;
    var handler = (ServerCallHandler<BatchCommandsRequest, BatchCommandsResponse>) next;
    return (ServerCall.Listener<Q>)
        new AuthorizedBatchCall(access, policy, batch).start(handler, headers);
  }

  /// Decides when the client has finished sending, so that a call is never both served and denied.
  private static final class UnaryListener<Q> extends SimpleForwardingServerCallListener<Q> {
    private final RequestAuthorizer authorizer;
    private final ServerCall<Q, ?> call;
    private final Permission required;
    private @Nullable Message request;

    UnaryListener(
        RequestAuthorizer authorizer,
        ServerCall<Q, ?> call,
        Permission required,
        ServerCall.Listener<Q> delegate) {
      super(delegate);
      this.authorizer = authorizer;
      this.call = call;
      this.required = required;
    }

    @Override
    public void onMessage(Q message) {
      request = (Message) message;
    }

    @Override
    @SuppressWarnings("unchecked") // the policy keeps the type of a request
    public void onHalfClose() {
      var received = request;
      request = null;
      if (received == null) {
        super.onHalfClose();
        return;
      }
      var access = authorizer.access;
      var method = call.getMethodDescriptor();
      var caller = RouteAuthorizer.identify(access, call);
      switch (authorizer.policy.decide(access.role(caller), required, received)) {
        case Verdict.Serve(var permitted) -> {
          super.onMessage((Q) permitted);
          super.onHalfClose();
        }
        case Verdict.Respond(var response) ->
            ErrorResponses.respondAfter(StatusQueries.RETRY_DELAY, call, response);
        case Verdict.Retry(var error) -> {
          var prototype = ErrorResponses.prototype(method.getResponseMarshaller());
          ErrorResponses.respond(call, Refusals.withRegionError(prototype, error));
        }
        case Verdict.Deny() ->
            ErrorResponses.deny(
                authorizer.policy.rpcs(),
                call,
                access.deny(caller, method.getFullMethodName(), required));
      }
    }
  }
}
