/// Enforces roles on a store. [StorePermissions] lists what each route requires. [RouteAuthorizer]
/// checks that when a call starts, and [RequestAuthorizer] checks the keys of each request. Both
/// run before a call is forwarded, because the next store sees only a member.
@NullMarked
package dev.cairn.server.grpc.access;

import org.jspecify.annotations.NullMarked;
