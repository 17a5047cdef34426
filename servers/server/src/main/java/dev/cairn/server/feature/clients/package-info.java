/// Finds the clients behind load and locks, and lets an administrator stop them. It reads only the
/// requests and responses that pass the store, and keeps a bounded amount about them in memory.
///
/// Start at `ClientsExtension`. See docs/internals/clients.md.
@NullMarked
package dev.cairn.server.feature.clients;

import org.jspecify.annotations.NullMarked;
