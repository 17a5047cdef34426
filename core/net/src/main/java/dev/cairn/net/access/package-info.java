/// Access control by certificate name. A roles file gives each name a [Role], and a server's
/// [PermissionTable] gives each route a [Permission]. The servers compare the two before a request
/// is served or forwarded.
///
/// Start at [AccessControl]. `docs/operate/security.md` describes the model.
@NullMarked
package dev.cairn.net.access;

import org.jspecify.annotations.NullMarked;
