package dev.cairn.server.grpc.access;

import dev.cairn.net.access.AccessControl;
import dev.cairn.net.access.Caller;
import dev.cairn.net.access.Permission;
import dev.cairn.rpc.channel.OnBehalfOf;
import io.grpc.Attributes;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Denies a call that the caller's role does not permit, before its request is read, and audits
/// admin calls when they end. Thread-safe.
public record RouteAuthorizer(AccessControl access, RequestPolicy policy)
    implements ServerInterceptor {
  private static final Attributes.Key<Caller> DELEGATED = Attributes.Key.create("delegated caller");

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    var name = OnBehalfOf.name(headers);
    if (name == null) {
      return authorize(call, headers, next);
    }
    var proxy = identify(access, call);
    if (!access.role(proxy).permits(Permission.PROXY)) {
      var route = call.getMethodDescriptor().getFullMethodName();
      ErrorResponses.deny(policy.rpcs(), call, access.deny(proxy, route, Permission.PROXY));
      return new ServerCall.Listener<>() {};
    }
    var attributes =
        call.getAttributes().toBuilder()
            .set(DELEGATED, new Caller(name, proxy.address(), proxy.name()))
            .build();
    var delegated =
        new SimpleForwardingServerCall<>(call) {
          @Override
          public Attributes getAttributes() {
            return attributes;
          }
        };
    return authorize(delegated, headers, next);
  }

  private <Q, R> ServerCall.Listener<Q> authorize(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    var route = call.getMethodDescriptor().getFullMethodName();
    var required = policy.permissions().required(route);
    var caller = identify(access, call);
    if (!access.role(caller).permits(required)) {
      ErrorResponses.deny(policy.rpcs(), call, access.deny(caller, route, required));
      return new ServerCall.Listener<>() {};
    }
    return required == Permission.ADMIN
        ? startAudited(call, headers, next, code -> access.audit(caller, route, code.name()))
        : next.startCall(call, headers);
  }

  /// The client of a call, or the name that a proxy acts for.
  public static Caller identify(AccessControl access, ServerCall<?, ?> call) {
    var attributes = call.getAttributes();
    var delegated = attributes.get(DELEGATED);
    return delegated != null
        ? delegated
        : access.identify(
            attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION),
            attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
  }

  private static <Q, R> ServerCall.Listener<Q> startAudited(
      ServerCall<Q, R> call,
      Metadata headers,
      ServerCallHandler<Q, R> next,
      Consumer<Status.Code> audit) {
    var ended = new AtomicBoolean();
    Consumer<Status.Code> onEnd =
        code -> {
          if (ended.compareAndSet(false, true)) {
            audit.accept(code);
          }
        };
    var watched =
        new SimpleForwardingServerCall<>(call) {
          @Override
          public void close(Status status, Metadata trailers) {
            onEnd.accept(status.getCode());
            super.close(status, trailers);
          }
        };
    return new SimpleForwardingServerCallListener<>(next.startCall(watched, headers)) {
      @Override
      public void onCancel() {
        onEnd.accept(Status.Code.CANCELLED);
        super.onCancel();
      }

      // Follows a close that did not pass through this interceptor, as after an exception.
      @Override
      public void onComplete() {
        onEnd.accept(Status.Code.UNKNOWN);
        super.onComplete();
      }
    };
  }
}
