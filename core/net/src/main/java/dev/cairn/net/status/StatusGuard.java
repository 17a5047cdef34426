package dev.cairn.net.status;

import dev.cairn.net.access.AccessControl;
import dev.cairn.net.access.Permission;
import dev.cairn.net.access.PermissionTable;
import java.util.function.Supplier;

/// Enforces roles on a status port.
public record StatusGuard(AccessControl access, PermissionTable table) {
  /// Runs `handler` if the caller's role permits the request, and otherwise responds with 403.
  StatusReply handle(StatusRouter.Request request, Supplier<StatusReply> handler) {
    var route = PermissionTable.httpRoute(request.method(), String.valueOf(request.path()));
    var required = table.required(route);
    var visitor = request.visitor().get();
    var caller = access.identify(visitor.session(), visitor.address());
    if (!access.role(caller).permits(required)) {
      return StatusReply.text(403, access.deny(caller, route, required) + "\n");
    }
    var reply = handler.get();
    if (required == Permission.ADMIN) {
      access.audit(caller, route, Integer.toString(reply.status()));
    }
    return reply;
  }
}
