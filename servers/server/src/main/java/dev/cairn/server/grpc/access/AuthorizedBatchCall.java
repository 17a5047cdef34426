package dev.cairn.server.grpc.access;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.cairn.net.access.AccessControl;
import dev.cairn.net.access.Caller;
import dev.cairn.net.access.Permission;
import dev.cairn.server.error.Refusals;
import dev.cairn.server.grpc.access.RequestPolicy.Verdict;
import dev.cairn.server.txn.StatusQueries;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import kvproto.tikvpb.BatchCommandsEmptyRequest;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.BatchCommandsRequest.Request;
import kvproto.tikvpb.BatchCommandsResponse;
import kvproto.tikvpb.BatchCommandsResponse.Response;
import kvproto.tikvpb.TikvGrpc;

/// Authorizes each command of one BatchCommands stream.
///
/// A command that must not run is replaced by an Empty command, and the response to that by the
/// denial. So the other commands are unaffected, and denials share the stream's flow control,
/// whether this store serves the stream or forwards it.
///
/// Requests and responses may pass on different threads.
final class AuthorizedBatchCall
    extends SimpleForwardingServerCall<BatchCommandsRequest, BatchCommandsResponse> {
  private static final Request PLACEHOLDER =
      Request.newBuilder().setEmpty(BatchCommandsEmptyRequest.getDefaultInstance()).build();
  private static final Request DELAYED_PLACEHOLDER =
      Request.newBuilder()
          .setEmpty(
              BatchCommandsEmptyRequest.newBuilder()
                  .setDelayTime(StatusQueries.RETRY_DELAY.toMillis()))
          .build();

  /// The unary method that takes each type of request.
  private static final Map<Descriptor, String> ROUTES =
      TikvGrpc.getServiceDescriptor().getMethods().stream()
          .filter(method -> method.getType() == MethodDescriptor.MethodType.UNARY)
          .collect(
              Collectors.toUnmodifiableMap(
                  method ->
                      ErrorResponses.prototype(method.getRequestMarshaller())
                          .getDescriptorForType(),
                  MethodDescriptor::getFullMethodName,
                  (first, _) -> first));

  private final AccessControl access;
  private final RequestPolicy policy;
  private final Caller caller;
  private final Map<Long, Response> substitutes = new ConcurrentHashMap<>();

  AuthorizedBatchCall(
      AccessControl access,
      RequestPolicy policy,
      ServerCall<BatchCommandsRequest, BatchCommandsResponse> call) {
    super(call);
    this.access = access;
    this.policy = policy;
    this.caller = RouteAuthorizer.identify(access, call);
  }

  ServerCall.Listener<BatchCommandsRequest> start(
      ServerCallHandler<BatchCommandsRequest, BatchCommandsResponse> next, Metadata headers) {
    return new SimpleForwardingServerCallListener<>(next.startCall(this, headers)) {
      @Override
      public void onMessage(BatchCommandsRequest batch) {
        super.onMessage(authorize(batch));
      }
    };
  }

  private BatchCommandsRequest authorize(BatchCommandsRequest batch) {
    var permitted = batch.toBuilder().clearRequests();
    // A command without an id cannot be answered and is dropped.
    int count = Math.min(batch.getRequestsCount(), batch.getRequestIdsCount());
    for (int i = 0; i < count; i++) {
      permitted.addRequests(authorize(batch.getRequestIds(i), batch.getRequests(i)));
    }
    return permitted.build();
  }

  private Request authorize(long id, Request envelope) {
    var field = Request.getDescriptor().findFieldByNumber(envelope.getCmdCase().getNumber());
    // Unknown fields are dropped, as a newer store could read them as another command.
    if (field == null) {
      return Request.getDefaultInstance();
    }
    var command = (Message) envelope.getField(field);
    if (envelope.hasEmpty()) {
      return Request.newBuilder().setField(field, command).build();
    }
    var route = ROUTES.getOrDefault(field.getMessageType(), field.getFullName());
    var required = policy.permissions().required(route);
    return switch (policy.decide(access.role(caller), required, command)) {
      case Verdict.Serve(var request) -> {
        if (required == Permission.ADMIN) {
          access.audit(caller, route, "allowed");
        }
        yield Request.newBuilder().setField(field, request).build();
      }
      case Verdict.Respond(var response) -> {
        substitute(id, field, response);
        yield DELAYED_PLACEHOLDER;
      }
      case Verdict.Retry(var error) -> {
        substitute(id, field, Refusals.withRegionError(emptyResponse(field), error));
        yield PLACEHOLDER;
      }
      case Verdict.Deny() -> {
        var text = access.deny(caller, route, required);
        substitute(
            id, field, ErrorResponses.refusal(policy.rpcs(), command, emptyResponse(field), text));
        yield PLACEHOLDER;
      }
    };
  }

  private void substitute(long id, FieldDescriptor command, Message response) {
    substitutes.put(id, Response.newBuilder().setField(responseField(command), response).build());
  }

  private static FieldDescriptor responseField(FieldDescriptor command) {
    return Response.getDescriptor().findFieldByNumber(command.getNumber());
  }

  private static Message emptyResponse(FieldDescriptor command) {
    return (Message) Response.getDefaultInstance().getField(responseField(command));
  }

  @Override
  public void sendMessage(BatchCommandsResponse batch) {
    if (substitutes.isEmpty()) {
      super.sendMessage(batch);
      return;
    }
    var replaced = batch.toBuilder();
    for (int i = 0; i < batch.getResponsesCount(); i++) {
      var substitute =
          batch.getResponses(i).hasEmpty() ? substitutes.remove(batch.getRequestIds(i)) : null;
      if (substitute != null) {
        replaced.setResponses(i, substitute);
      }
    }
    super.sendMessage(replaced.build());
  }
}
