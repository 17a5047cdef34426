/// TLS for all ports and connections of a process, with certificate reloading.
///
/// Start with [dev.cairn.rpc.tls.Tls].
@NullMarked
package dev.cairn.rpc.tls;

import org.jspecify.annotations.NullMarked;
