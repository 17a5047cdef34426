package dev.cairn.server.feature.feed;

import dev.cairn.cdc.FeedWorker;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.net.access.AccessControl;
import dev.cairn.net.access.Caller;
import dev.cairn.net.access.Permission;
import dev.cairn.net.access.Role;
import dev.cairn.server.grpc.access.RouteAuthorizer;
import dev.cairn.server.handler.KeyScope;
import io.grpc.ServerCall;
import io.grpc.Status;
import kvproto.cdcpb.ChangeDataRequest;
import org.jspecify.annotations.Nullable;

/// Checks the subscriptions of one change feed against its caller's role. Thread-safe.
final class FeedAuthorizer {
  private final AccessControl access;
  private final RawFormat format;
  private final Caller caller;
  private final Role role;
  private final String route;

  FeedAuthorizer(AccessControl access, RawFormat format, ServerCall<?, ?> call) {
    this.access = access;
    this.format = format;
    this.caller = RouteAuthorizer.identify(access, call);
    this.role = access.role(caller);
    this.route = call.getMethodDescriptor().getFullMethodName();
  }

  /// Returns null if the caller may read the request's range, otherwise the denial.
  @Nullable Status check(ChangeDataRequest request) {
    var range = FeedWorker.range(request);
    boolean isPermitted =
        request.hasDeregister()
            || role.readable().isAll()
            || (format == RawFormat.V2
                && range != null
                && new KeyScope(role.readable()).coversRegion(range));
    return isPermitted
        ? null
        : Status.PERMISSION_DENIED.withDescription(access.deny(caller, route, Permission.READ));
  }

  /// Whether the checks so far are outdated.
  boolean hasRoleChanged() {
    return !role.equals(access.role(caller));
  }
}
