/// TLS for all ports and connections of a process, with certificate reloading.
///
/// Start with [dev.cairn.net.tls.Tls].
@NullMarked
package dev.cairn.net.tls;

import org.jspecify.annotations.NullMarked;
