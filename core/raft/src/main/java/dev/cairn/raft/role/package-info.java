/// The Raft roles: one class per role, holding only that role's state. Their behaviour is in the
/// parent package, and [dev.cairn.raft.role.RoleKind] lists the transitions.
@NullMarked
package dev.cairn.raft.role;

import org.jspecify.annotations.NullMarked;
